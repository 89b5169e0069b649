m = int(input("Minutes: "))
d = m // (24 * 60)
h = m // 60
print(d, "d", h, "h", m % 60, "min")
