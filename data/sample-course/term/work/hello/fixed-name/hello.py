name = "Ada"
print("Hello,", name)
print("Your name has 3 letters.")
