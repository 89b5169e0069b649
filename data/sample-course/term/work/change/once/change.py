cents = int(input("Cents: "))
for coin in [200, 100, 50, 20, 10, 5, 2, 1]:
    if cents >= coin:
        print("1 x", coin)
        cents -= coin
