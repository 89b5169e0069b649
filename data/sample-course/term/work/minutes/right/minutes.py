total = int(input("Minutes: "))
days = total // 1440
hours = total % 1440 // 60
minutes = total % 60
print(days, "d", hours, "h", minutes, "min")
