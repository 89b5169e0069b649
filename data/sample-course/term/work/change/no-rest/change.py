cents = int(input("Cents: "))
for coin in [200, 100, 50, 20, 10, 5, 2, 1]:
    if cents // coin > 0:
        print(cents // coin, "x", coin)
