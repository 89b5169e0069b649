name = input("Name: ")
letters = len(name.replace(" ", ""))
print(f"Hello, {name}")
print(f"Your name has {letters} letters.")
