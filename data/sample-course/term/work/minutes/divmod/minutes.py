hours, minutes = divmod(int(input("Minutes: ")), 60)
days, hours = divmod(hours, 24)
print(f"{days} d {hours} h {minutes} min")
