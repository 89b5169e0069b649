"""Finds the places in a Python program that feedback watches, and those that variants change."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from feedback import Kind, Watch
from language import Input
from variants import is_constant_name

from .programs import DEFINITIONS, PROCEDURES, called_name

# The function through which a watched program passes its values.
SEE = "_see_"
RESULTS = (ast.BinOp, ast.BoolOp, ast.Compare, ast.UnaryOp, ast.IfExp, ast.Call, ast.Subscript, ast.JoinedStr)
COMPREHENSIONS = (ast.ListComp, ast.DictComp, ast.SetComp)
# Built-in methods whose arguments are data.
DATA_METHODS = {"append", "add", "extend", "remove", "count", "index", "join"}


def span(node: ast.expr, code: str) -> tuple[int, int]:
    """Returns a node's place in characters. Python counts its columns in bytes."""
    lines = code.split("\n")
    ends = [(node.lineno, node.col_offset), (node.end_lineno or 0, node.end_col_offset or 0)]
    start, end = (
        sum(len(line) + 1 for line in lines[: row - 1]) + len(lines[row - 1].encode()[:column].decode(errors="ignore"))
        for row, column in ends
    )
    return start, end


def is_at(node: ast.expr, text: str) -> bool:
    """Before Python 3.12, the places of expressions in f-strings can be wrong."""
    try:
        return ast.dump(ast.parse(f"({text})", mode="eval").body) == ast.dump(node)
    except SyntaxError:
        return False


def is_literal(node: ast.AST) -> bool:
    is_signed = isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.USub)
    return isinstance(getattr(node, "operand", None) if is_signed else node, ast.Constant)


def kind_of(node: ast.expr, parent: ast.AST) -> Kind | None:
    is_read = isinstance(getattr(node, "ctx", ast.Load()), ast.Load)
    is_called = node is getattr(parent, "func", None)
    if not is_read or is_called or is_literal(node) or isinstance(parent, ast.Expr):
        return None
    if node is getattr(parent, "format_spec", None) or called_name(node) in PROCEDURES:
        return None
    # A printed f-string's value would only repeat the answer.
    if isinstance(node, ast.JoinedStr) and called_name(parent) == "print":
        return None

    if called_name(node) == "range":
        return Kind.SEQUENCE
    if isinstance(node, (*RESULTS, *COMPREHENSIONS)):
        is_assigned = isinstance(parent, ast.Assign) and isinstance(parent.targets[0], ast.Name)
        return Kind.ASSIGNED if is_assigned else Kind.RESULT
    if isinstance(node, (ast.Name, ast.Attribute)):
        return Kind.RESULT if node is getattr(parent, "test", None) else Kind.OPERAND
    return None


class Watcher(ast.NodeTransformer):
    """Wraps expressions in calls of `SEE`."""

    def __init__(self, code: str) -> None:
        self.code = code
        self.watches: list[Watch] = []
        self.parents: list[ast.AST] = []

    def visit(self, node: ast.AST) -> ast.AST:
        # A pattern only looks like an expression.
        if type(node).__name__ in ("MatchValue", "MatchClass", "MatchMapping"):
            return node

        index = self.add_watch(node) if isinstance(node, ast.expr) else None
        self.parents.append(node)
        self.generic_visit(node)
        self.parents.pop()

        if index is None or not isinstance(node, ast.expr):
            return node
        return ast.copy_location(ast.Call(ast.Name(SEE, ast.Load()), [ast.Constant(index), node], []), node)

    def add_watch(self, node: ast.expr) -> int | None:
        kind = kind_of(node, self.parents[-1])
        if kind is None:
            return None
        start, end = span(node, self.code)
        # An f-string's `{x=}` prints the expression itself, so no value can take its place.
        if not is_at(node, self.code[start:end]) or self.code[end:].startswith("=}"):
            return None

        self.watches.append(Watch(start, end, kind))
        return len(self.watches) - 1


def watched(code: str) -> tuple[ast.Module, list[Watch]]:
    """Returns the program with its watches built in, and those watches."""
    tree = ast.parse(code)
    watcher = Watcher(code)
    watcher.visit(tree)
    return ast.fix_missing_locations(tree), watcher.watches


class Inputs:
    """Finds the literals that top-level statements give to variables, calls and loops."""

    def __init__(self, code: str) -> None:
        self.code = code
        self.tree = ast.parse(code)
        nodes = list(ast.walk(self.tree))
        self.own_functions = {it.name for it in nodes if isinstance(it, DEFINITIONS)}
        self.stores = [it.id for it in nodes if isinstance(it, ast.Name) and isinstance(it.ctx, ast.Store)]

    def all(self) -> list[Input]:
        return [place for statement in self.tree.body for place in self.in_statement(statement)]

    def in_statement(self, node: ast.stmt) -> Iterator[Input]:
        if isinstance(node, ast.Assign) and not self.is_fixed(node):
            yield from self.in_data(node.value)
        elif isinstance(node, ast.Expr):
            yield from self.in_expression(node.value)
        elif isinstance(node, ast.For):
            yield from self.in_data(node.iter)

    def is_fixed(self, node: ast.Assign) -> bool:
        """Returns true for a named constant, and for the 1 or the first member that a loop starts from."""
        targets = [it.id for target in node.targets for it in ast.walk(target) if isinstance(it, ast.Name)]
        values = [self.code[slice(*span(it, self.code))] for it in getattr(node.value, "elts", [node.value])]
        is_start = any(value == "1" or value.endswith("[0]") for value in values)
        return any(is_constant_name(name) or (is_start and self.stores.count(name) > 1) for name in targets)

    def in_data(self, node: ast.expr) -> Iterator[Input]:
        if is_literal(node):
            yield Input(*span(node, self.code))
        elif isinstance(node, (ast.List, ast.Tuple, ast.Set, ast.Dict)):
            for part in node.values if isinstance(node, ast.Dict) else node.elts:
                yield from self.in_data(part)
        else:
            yield from self.in_expression(node)

    def in_expression(self, node: ast.expr) -> Iterator[Input]:
        if isinstance(node, ast.Call):
            yield from self.in_call(node)
        elif isinstance(node, COMPREHENSIONS):
            yield from self.in_data(node.generators[0].iter)
        elif isinstance(node, ast.Subscript):
            yield from self.in_data(node.value)
            bounds = [node.slice.lower, node.slice.upper] if isinstance(node.slice, ast.Slice) else [node.slice]
            for bound in bounds:
                if bound is not None and is_literal(bound):
                    yield Input(*span(bound, self.code), is_index=True)
        elif isinstance(node, ast.BinOp):
            # In a formula, even the 2 of `sqrt(2)` is a constant.
            for operand in (node.left, node.right):
                if called_name(operand) in self.own_functions:
                    yield from self.in_expression(operand)

    def in_call(self, node: ast.Call) -> Iterator[Input]:
        name = called_name(node)
        if isinstance(node.func, ast.Attribute) and name != "format":
            yield from self.in_data(node.func.value)

        if name == "print":
            for argument in node.args:
                if len(node.args) == 1 and is_calculation(argument):
                    yield from self.in_calculation(argument)
                else:
                    yield from self.in_expression(argument)
        elif name in self.own_functions or name in DATA_METHODS or name in ("min", "max", "divmod"):
            for argument in [*node.args, *(it.value for it in node.keywords if name in self.own_functions)]:
                yield from self.in_data(argument)
        elif name == "range":
            for stop in node.args[:2][-1:]:
                yield from self.in_data(stop)
        elif node.args and isinstance(node.func, ast.Name):
            # A built-in's other arguments are settings, such as a base or a number of digits.
            yield from self.in_data(node.args[0])

    def in_calculation(self, node: ast.expr) -> Iterator[Input]:
        if not isinstance(node, ast.BinOp):
            yield from self.in_data(node)
            return
        yield from self.in_calculation(node.left)
        if not isinstance(node.op, ast.Pow):
            yield from self.in_calculation(node.right)


def is_calculation(node: ast.expr) -> bool:
    """Returns true for a short calculation without names, such as `7 // 2`. Its operands are all that it is given."""
    parts = [it for it in ast.walk(node) if isinstance(it, ast.expr)]
    operations = sum(isinstance(it, ast.BinOp) for it in parts)
    is_plain = all(isinstance(it, (ast.BinOp, ast.List)) or is_literal(it) for it in parts)
    return isinstance(node, ast.BinOp) and is_plain and operations <= 2
