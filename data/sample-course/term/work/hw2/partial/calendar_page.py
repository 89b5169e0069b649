first = int(input("Weekday of the first: "))
days = int(input("Days: "))
for day in range(1, days + 1):
    print(f"{day:3}", end="")
    if day % 7 == 0:
        print()
