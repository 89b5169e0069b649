"""Finds the student's files among the code that runs, and the statement that each of their lines belongs to."""

from __future__ import annotations

import ast
import os
from typing import Any, Iterator, Mapping, NamedTuple

DECLARATIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef, ast.Import, ast.ImportFrom, ast.Try)
LOOPS = (ast.For, ast.AsyncFor, ast.While)
# Arithmetic on plain numbers has no side effects and, without powers, takes no time.
ARITHMETIC = (ast.BinOp, ast.UnaryOp, ast.Name, ast.Load, ast.Constant, ast.USub)
OPERATORS = (ast.Add, ast.Sub, ast.Mult, ast.Div, ast.FloorDiv, ast.Mod)
MAX_CALCULATIONS = 6


class Calculation(NamedTuple):
    text: str
    node: ast.BinOp

    def result(self, variables: Mapping[str, Any]) -> Any:
        """Repeats the calculation. Returns None if it fails, or uses anything but numbers."""
        code = compile(ast.Expression(self.node), "<calculation>", "eval")
        operands = {name: variables.get(name) for name in code.co_names}
        constants = [part.value for part in ast.walk(self.node) if isinstance(part, ast.Constant)]
        if any(type(value) not in (int, float) for value in [*operands.values(), *constants]):
            return None
        try:
            return eval(code, operands)
        except ArithmeticError:
            return None


def printed_calculations(node: ast.stmt) -> Iterator[Calculation]:
    """Yields the arguments of a `print` that are arithmetic, also inside an f-string."""
    call = node.value if isinstance(node, ast.Expr) else None
    # Python 3.8 has no `unparse`.
    if not isinstance(call, ast.Call) or getattr(call.func, "id", "") != "print" or not hasattr(ast, "unparse"):
        return
    for argument in call.args:
        parts = argument.values if isinstance(argument, ast.JoinedStr) else [argument]
        for part in (it.value if isinstance(it, ast.FormattedValue) else it for it in parts):
            if isinstance(part, ast.BinOp) and all(isinstance(it, ARITHMETIC + OPERATORS) for it in ast.walk(part)):
                yield Calculation(ast.unparse(part), part)


class Statement(NamedTuple):
    line: int
    # The lines of the block that a condition or a loop controls. Empty for other statements.
    body: range = range(0)
    is_loop: bool = False
    # Definitions and imports get no step, unless they print or fail.
    is_silent: bool = True
    # The variables that it assigns. They are reported even if they get the same value again.
    targets: frozenset[str] = frozenset()
    # The calculations that it prints, which no variable shows.
    calculations: tuple[Calculation, ...] = ()

    def contains(self, line: int) -> bool:
        return self.line <= line < self.body.stop


def read_statement(node: ast.stmt) -> Statement:
    body = range(0)
    if isinstance(node, (ast.If, *LOOPS)):
        body = range(node.body[0].lineno, (node.body[-1].end_lineno or 0) + 1)

    targets = getattr(node, "targets", None) or [getattr(node, "target", None)]
    parts = [part for target in targets if target for part in ast.walk(target)]
    names = frozenset(part.id for part in parts if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store))

    is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    is_silent = is_docstring or isinstance(node, DECLARATIONS)
    calculations = tuple(printed_calculations(node))[:MAX_CALCULATIONS]
    return Statement(node.lineno, body, isinstance(node, LOOPS), is_silent, names, calculations)


class Source:
    """One of the student's files."""

    def __init__(self, index: int, text: bytes) -> None:
        self.index = index
        self.statements: dict[int, Statement] = {}
        try:
            tree = ast.parse(text)
        except (SyntaxError, ValueError, RecursionError):
            return

        # The walk meets a block before its statements, so these replace it, except on its first line.
        for node in ast.walk(tree):
            if isinstance(node, ast.stmt):
                statement = read_statement(node)
                first = min([node.lineno] + [it.lineno for it in getattr(node, "decorator_list", [])])
                for line in range(first, (node.end_lineno or first) + 1):
                    if line not in self.statements or self.statements[line].line != line:
                        self.statements[line] = statement

    def statement(self, line: int) -> Statement:
        return self.statements.get(line) or Statement(line)


class Sources:
    """Recognises the student's files by their content, because the tests may move or replace them."""

    def __init__(self, files: list[dict[str, str]]) -> None:
        self.files = files
        self.by_path: dict[str, Source | None] = {}

    def find(self, path: str) -> Source | None:
        if path not in self.by_path:
            self.by_path[path] = self.read(path)
        return self.by_path[path]

    def read(self, path: str) -> Source | None:
        for index, file in enumerate(self.files):
            if os.path.basename(file["name"]) == os.path.basename(path) and os.path.isfile(path):
                with open(path, "rb") as opened:
                    text = opened.read()
                if text.decode(errors="replace") == file["text"]:
                    return Source(index, text)
        return None
