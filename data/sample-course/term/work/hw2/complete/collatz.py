best_start, best_steps = 1, 0
for start in range(1, 1001):
    n, steps = start, 0
    while n != 1:
        n = n // 2 if n % 2 == 0 else 3 * n + 1
        steps += 1
    if steps > best_steps:
        best_start, best_steps = start, steps
print(best_start, best_steps)
