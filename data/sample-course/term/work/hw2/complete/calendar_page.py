first = int(input("Weekday of the first: "))
days = int(input("Days: "))
print("   " * first, end="")
for day in range(1, days + 1):
    print(f"{day:3}", end="")
    if (first + day) % 7 == 0:
        print()
print()
