"""Turns an example into short programs that run alone. Nothing here runs the example."""

from __future__ import annotations

import ast
import builtins
import io
import re
import symtable
import textwrap
import tokenize
from collections.abc import Iterator

DEFINITIONS = (ast.FunctionDef, ast.ClassDef)
# Calls that are made for their effect, so a notebook shows no value for them.
PROCEDURES = {"print", "pprint", "append", "extend", "insert", "remove", "sort", "reverse", "clear", "update", "add"}
MAX_HISTORY = 200
# The comments and notebook settings before an example's code.
PREAMBLE = re.compile(r"\A(?:(?:#|%matplotlib|%load_ext|%autoreload|%config).*\n+)+")


class Statement:
    """A top-level statement, and the global names that it binds, reads and may change."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.node = ast.parse(text).body[0]

        table = symtable.symtable(text, "example", "exec")
        self.binds = {it.get_name() for it in table.get_symbols() if it.is_assigned() or it.is_imported()}
        self.reads = global_reads(table)
        self.changes: set[str] = set()
        if not isinstance(self.node, (ast.Assign, ast.Delete)):
            self.reads -= self.binds
        if isinstance(self.node, DEFINITIONS):
            return

        # Notes often use a built-in's name, such as `sum`, for a variable.
        called = set(map(called_name, ast.walk(self.node)))
        self.reads |= (names(self.node) & set(dir(builtins))) - called - self.binds

        for node in ast.walk(self.node):
            if isinstance(node, ast.AugAssign):
                self.reads |= names(node.target)
            elif isinstance(node, (ast.Subscript, ast.Attribute)) and not isinstance(node.ctx, ast.Load):
                self.changes |= names(node.value)
            elif (
                isinstance(node, ast.Expr)
                and isinstance(node.value, ast.Call)
                and isinstance(node.value.func, ast.Attribute)
            ):
                self.changes |= names(node.value.func)

    def may_print(self) -> bool:
        is_silent = isinstance(self.node, (*DEFINITIONS, ast.Assign, ast.AugAssign)) or self.text == "print()"
        return not is_silent and any(isinstance(node, ast.Call) for node in ast.walk(self.node))


def names(tree: ast.AST) -> set[str]:
    return {node.id for node in ast.walk(tree) if isinstance(node, ast.Name)}


def global_reads(table: symtable.SymbolTable) -> set[str]:
    is_top = table.get_type() == "module"
    found = {it.get_name() for it in table.get_symbols() if it.is_referenced() and (is_top or it.is_global())}
    return found.union(*map(global_reads, table.get_children())) - set(dir(builtins))


def called_name(node: ast.AST) -> str:
    function = getattr(node, "func", None)
    return str(getattr(function, "id", getattr(function, "attr", "")))


def is_literal_method(node: ast.AST) -> bool:
    """A call like `"a b".split()` has no effect, so it is there for its value."""
    if not isinstance(node, ast.Call) or not isinstance(node.func, ast.Attribute):
        return False
    return isinstance(node.func.value, ast.Constant)


def without_comments(code: str) -> str:
    """Comments often state the output."""
    lines = code.split("\n")
    for token in tokenize.generate_tokens(io.StringIO(code).readline):
        if token.type == tokenize.COMMENT:
            row, column = token.start
            lines[row - 1] = lines[row - 1][:column].rstrip() or "\0"
    return "\n".join(line for line in lines if line != "\0")


def split(code: str, shows_value: bool) -> list[Statement]:
    """Splits code into statements. If `shows_value`, a last expression is printed, as in a notebook."""
    code = without_comments(code)
    body = ast.parse(code).body
    statements = []
    for node in body:
        text = ast.get_source_segment(code, node) or ""
        for decorator in reversed(getattr(node, "decorator_list", [])):
            text = f"@{ast.get_source_segment(code, decorator)}\n{text}"

        if isinstance(node, ast.Expr):
            if isinstance(node.value, ast.Constant):
                continue
            is_shown = not isinstance(node.value, ast.Call) or (shows_value and node is body[-1])
            if (is_shown or is_literal_method(node.value)) and called_name(node.value) not in PROCEDURES:
                text = f"print({text})"
        statements.append(Statement(text))
    return statements


def parse(example: str, shows_value: bool) -> list[Statement]:
    """Reads a script or an interactive session. Returns nothing if it isn't Python."""
    example = PREAMBLE.sub("", textwrap.dedent(example).strip())
    try:
        if not example.startswith(">>>"):
            return split(example, shows_value)

        statements = []
        for entry in f"\n{example}".split("\n>>>")[1:]:
            first, *rest = entry.split("\n")
            lines = [first.strip()]
            while rest and (rest[0].startswith("...") or (lines[0].endswith(":") and rest[0].startswith("    "))):
                lines.append(rest.pop(0)[4:])
            shown = "".join(rest).strip()
            if "Traceback" not in shown and "Error" not in shown:
                statements += split("\n".join(lines), shows_value and bool(shown))
        return statements
    except (SyntaxError, ValueError, RecursionError, MemoryError, tokenize.TokenError):
        return []


def with_context(statements: list[Statement], history: list[Statement]) -> list[Statement]:
    """Puts the earlier statements in front that define what these ones read."""
    needed: set[str] = set()
    bound: set[str] = set()
    for statement in statements:
        if not isinstance(statement.node, DEFINITIONS):
            needed |= statement.reads - bound
        bound |= statement.binds
    needed |= {name for it in statements for name in it.reads} - bound

    for earlier in reversed(history[-MAX_HISTORY:]):
        if (earlier.binds | earlier.changes) & needed:
            needed = (needed - earlier.binds) | earlier.reads
            statements = [earlier, *statements]
    return statements


def without_unused(statements: list[Statement]) -> list[Statement]:
    kept: list[Statement] = []
    for statement in reversed(statements):
        is_setup = isinstance(statement.node, (*DEFINITIONS, ast.Assign, ast.Import, ast.ImportFrom))
        is_read = any(statement.binds & names(other.node) for other in statements if other is not statement)
        if not is_setup or is_read or statement.changes:
            kept.insert(0, statement)
    return kept


def join(statements: list[Statement]) -> str:
    texts = [f"\n{it.text}\n" if isinstance(it.node, DEFINITIONS) else it.text for it in statements]
    return "\n".join(texts).replace("\n\n\n", "\n\n").strip()


def candidates(statements: list[Statement], history: list[Statement]) -> Iterator[str]:
    """Yields the whole example, then shorter beginnings of it."""
    ends = [end for end, statement in enumerate(statements[:30], 1) if statement.may_print()]
    for end in reversed(ends[:6]):
        yield join(without_unused(with_context(statements[:end], history)))

    # In `result = show(4)`, the function may do the printing.
    if statements and not ends and isinstance(statements[-1].node, ast.Assign):
        program = with_context(statements, history)
        if any("print" in names(it.node) for it in program):
            yield join(program)
