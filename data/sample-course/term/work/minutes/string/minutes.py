minutes = input("Minutes: ")
print(minutes // 1440, "d", minutes // 60 % 24, "h", minutes % 60, "min")
