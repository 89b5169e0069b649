n = input("Name: ")
print("Hello, " + n)
print("Your name has " + str(len(n)) + " letters.")
