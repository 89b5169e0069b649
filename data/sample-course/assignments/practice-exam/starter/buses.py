SEATS = 40

people = int(input("People: "))
print("Buses:", people // SEATS)
