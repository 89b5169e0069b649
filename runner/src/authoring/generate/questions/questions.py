"""Reads a JSON list of examples, and prints a question for each, or the reason why it has none."""

from __future__ import annotations

import ast
import json
import os
import re
import subprocess
import sys
import warnings

from programs import Statement, called_name, candidates, names, parse
from runs import Run, run

MAX_CODE_LINES = 22
MAX_CODE_LENGTH = 1000
MAX_ANSWER_LINES = 6
MAX_ANSWER_LENGTH = 60
MAX_STEPS = 6

# Modules whose results depend on nothing outside the program.
PURE_MODULES = {"abc", "bisect", "collections", "copy", "dataclasses", "decimal", "enum", "fractions", "functools"}
PURE_MODULES |= {"heapq", "itertools", "json", "math", "operator", "re", "statistics", "string", "typing"}
VARYING = {"random", "time", "datetime", "uuid", "secrets"}
OUTSIDE = {"input", "open", "help", "dir", "globals", "locals", "eval", "exec", "breakpoint", "__import__"}
CASE_METHODS = {"upper", "lower", "title", "capitalize", "swapcase", "casefold", "chr"}
BRANCHES = (ast.If, ast.IfExp, ast.ExceptHandler)
LOOPS = (ast.For, ast.While, ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)


class Skip(Exception):
    """The example makes no good question. The instructor app has a text for each reason."""


def squeeze(text: str) -> str:
    return re.sub(r"""[\s'"]""", "", text)


def check_code(code: str, tree: ast.AST) -> None:
    modules = {it.name for node in ast.walk(tree) if isinstance(node, ast.Import) for it in node.names}
    modules |= {node.module or "" for node in ast.walk(tree) if isinstance(node, ast.ImportFrom)}
    if modules & VARYING or {"id", "hash"} & set(map(called_name, ast.walk(tree))):
        raise Skip("varies")
    if modules - PURE_MODULES or names(tree) & OUTSIDE:
        raise Skip("outside")
    if code.count("\n") >= MAX_CODE_LINES or len(code) > MAX_CODE_LENGTH or "```" in code:
        raise Skip("long")


def check_output(output: str) -> None:
    answer = " ".join(output.split())
    if not answer:
        raise Skip("silent")
    # An address, or a set with several members.
    if re.search(r" at 0x|\{[^{}:]*,[^{}:]*\}", answer):
        raise Skip("varies")
    if len(answer) > MAX_ANSWER_LENGTH or len(output.strip().splitlines()) > MAX_ANSWER_LINES:
        raise Skip("long")
    # Nobody can work out many digits, or count a long row of one sign.
    if re.search(r"\.\d{5}|\d{8}|(.)\1{7}|`|__main__|<(built-in|module)", answer):
        raise Skip("long")
    if not answer.isprintable() or any(ord(letter) > 0x7F and not letter.isalpha() for letter in answer):
        raise Skip("long")


def check_repeatable(code: str, tree: ast.AST, output: str) -> None:
    again = run(code, is_traced=False)
    if again is None or again.output != output:
        raise Skip("varies")

    # The order of a set depends on the hash seed, which a forked child inherits.
    has_sets = any(isinstance(node, (ast.Set, ast.SetComp)) for node in ast.walk(tree))
    if has_sets or names(tree) & {"set", "frozenset"} or re.search(r"(keys|items)\(\) *[-&|^]", code):
        for seed in range(8):
            variables = {**os.environ, "PYTHONHASHSEED": str(seed)}
            command = [sys.executable, "-S", "-c", code]
            try:
                other = subprocess.run(command, env=variables, capture_output=True, timeout=10, check=False)
            except subprocess.TimeoutExpired:
                raise Skip("varies") from None
            if other.stdout != output.encode():
                raise Skip("varies")


def is_given_away(code: str, tree: ast.AST, ran: Run) -> bool:
    """Returns true if copying from the code gives the answer."""
    nodes = list(ast.walk(tree))
    if ">>>" in code:
        return True

    # Spacing isn't scored, so a question on it tests nothing.
    if re.search(r"\.([lr]?strip\(\)|[lr]just|center)", code) and squeeze(ran.output) in squeeze(code):
        return True

    # No question has an empty answer, so the only text that the code could print is the answer.
    prints = [it for it in nodes if isinstance(it, ast.Call) and called_name(it) == "print"]
    if len(prints) == 1 and [getattr(it, "value", None) for it in prints[0].args] == [ran.output.strip()]:
        return True

    # The student must choose among several values.
    stores = [it.id for it in nodes if isinstance(it, ast.Name) and isinstance(it.ctx, ast.Store)]
    choosing = (*BRANCHES, ast.Subscript, ast.BoolOp, ast.Compare)
    if any(isinstance(it, choosing) or called_name(it) in ("min", "max", "len", "pop", "get") for it in nodes):
        return False
    if ran.calls and len(stores) > len(set(stores)):
        return False

    lines = [squeeze(line) for line in ran.output.splitlines()]
    is_copied = all(line in squeeze(code) for line in lines)
    computes = any(isinstance(it, (ast.BinOp, ast.AugAssign)) for it in nodes)
    if is_copied:
        return not (computes and re.fullmatch(r"[-\d.\s]+", ran.output))

    # Literals that are only passed on to print.
    has_method = any(isinstance(it, ast.Call) and called_name(it) not in ("print", "str") for it in nodes)
    has_new_word = set(re.findall(r"[\w.]*\w", ran.output)) - set(re.findall(r"[\w.]*\w", code))
    if "  " in ran.output and not computes:  # They are only padded.
        return True
    return not (has_new_word or has_method or (computes and "[" in ran.output))


def difficulty(tree: ast.AST, ran: Run) -> int:
    """Rates a run from 1 to 5. Code that didn't run doesn't count."""
    reached = [node for node in ast.walk(tree) if getattr(node, "lineno", 0) in ran.lines]
    loops = [node for node in reached if isinstance(node, LOOPS)]
    operations = sum(isinstance(it, (ast.BinOp, ast.Compare, ast.Subscript, ast.Attribute)) for it in reached)

    has_branch = any(isinstance(node, BRANCHES) for node in reached)
    is_nested = ran.depth > 1 or any(inner in loops for it in loops for inner in ast.walk(it) if inner is not it)
    is_long = operations > 3 or len(ran.lines) > 15
    return min(5, 1 + has_branch + 2 * bool(loops) + bool(ran.calls) + is_nested + is_long)


def explain(code: str, tree: ast.AST, ran: Run) -> list[str]:
    """Returns the first and last steps that say more than their line of code does."""
    lines = code.split("\n")
    bodies = {it.lineno: it.body[0].lineno for it in ast.walk(tree) if isinstance(it, ast.If)}
    # The result of a comprehension says more than each of its rounds.
    targets = [it.target for it in ast.walk(tree) if isinstance(it, ast.comprehension)]
    rounds = {(it.lineno, f"makes `{name}") for it in targets for name in names(it)}

    steps = []
    for number, effect in ran.steps:
        if (number, effect.partition(" = ")[0]) in rounds:
            continue
        line = lines[number - 1].strip().rstrip(":")
        if effect.startswith("goes to "):
            if bodies.get(number, number) > number and line != lines[number - 1].strip() and "__name__" not in line:
                is_true = effect == f"goes to {bodies[number]}"
                steps.append(f"`{line.partition(' ')[2]}` is {'true' if is_true else 'false'}")
        elif squeeze(effect) != squeeze(f"makes `{line}`") and not line.endswith(("= [", "= {", "= (")):
            steps.append(f"`{line[:100]}` {effect}")

    if len(steps) > MAX_STEPS + 1:
        half = MAX_STEPS // 2
        steps[half:-half] = [f"({len(steps) - MAX_STEPS} more steps)"]
    return steps


def make_question(code: str) -> dict[str, object]:
    tree = ast.parse(code)
    check_code(code, tree)

    ran = run(code, is_traced=True)
    if ran is None:
        raise Skip("fails")
    check_output(ran.output)
    if is_given_away(code, tree, ran):
        raise Skip("obvious")
    check_repeatable(code, tree, ran.output)

    return {
        "code": code,
        "output": ran.output.strip(),
        "difficulty": difficulty(tree, ran),
        "steps": explain(code, tree, ran),
        "case_sensitive": bool(CASE_METHODS & set(map(called_name, ast.walk(tree)))),
    }


def read(example: str, history: list[Statement]) -> list[Statement]:
    """Parses an example, and prints the values of its calls unless they have none."""
    plain = parse(example, shows_value=False)
    shown = parse(example, shows_value=True)
    if [it.text for it in plain] == [it.text for it in shown]:
        return plain

    code = next(candidates(shown, history), "")
    try:
        check_code(code, ast.parse(code))
    except Skip:
        return shown
    ran = run(code, is_traced=False)
    return plain if ran and re.search(r"None$", ran.output, re.MULTILINE) else shown


def first_question(statements: list[Statement], history: list[Statement]) -> dict[str, object]:
    reasons = []
    for code in candidates(statements, history):
        try:
            return make_question(code)
        except Skip as skip:
            reasons.append(str(skip))
    return {"skipped": reasons[0] if reasons else "silent" if statements else "not_python"}


def main() -> None:
    warnings.simplefilter("ignore")
    history: list[Statement] = []
    outputs = set()
    results = []
    for example in json.load(sys.stdin):
        try:
            statements = read(example, history)
            result = first_question(statements, history)
        except (SyntaxError, ValueError, RecursionError):
            statements = []
            result = {"skipped": "fails"}
        history += statements

        # Notes often show several ways to one result. A short result may repeat by chance.
        output = squeeze(str(result.get("output", "")))
        results.append({"skipped": "repeats"} if len(output) > 5 and output in outputs else result)
        outputs.add(output)
    json.dump(results, sys.stdout)


if __name__ == "__main__":
    main()
