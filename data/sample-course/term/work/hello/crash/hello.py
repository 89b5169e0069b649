name = input("Name: ")
print("Hello, " + name)
print("Your name has " + len(name) + " letters.")
