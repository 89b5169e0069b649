def double(n):
    return n * n


number = int(input())
print(double(number))
