cents = int(input("Cents: "))
for coin in [200, 100, 50, 20, 10, 5, 2, 1]:
    count = cents // coin
    if count > 0:
        print(count, "x", coin)
    cents = cents % coin
