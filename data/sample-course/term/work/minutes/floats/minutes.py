minutes = int(input("Minutes: "))
hours = minutes / 60
print(hours // 24, "d", hours % 24, "h", minutes % 60, "min")
