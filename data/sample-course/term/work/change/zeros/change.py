rest = int(input("Cents: "))
for coin in [200, 100, 50, 20, 10, 5, 2, 1]:
    print(rest // coin, "x", coin)
    rest = rest % coin
