"""Turns the instructor's docstrings into pytest tests of the student's module.

The runner adds a call of `define` to this file. See https://docs.python.org/3/library/doctest.html#advanced-api.
"""

# mypy: ignore-missing-imports

from __future__ import annotations

import ast
import doctest
import importlib
import os
import sys
from typing import Any, Callable

import pytest

OPTIONS = doctest.ELLIPSIS | doctest.REPORT_ONLY_FIRST_FAILURE


def find_docstrings(node: Any, prefix: str, found: dict[str, str]) -> None:
    """Adds the docstrings of the functions, classes and methods below a node."""
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)):
            find_docstrings(child, prefix, found)
            continue

        text = ast.get_docstring(child) or ""
        if ">>>" in text:
            found.setdefault(prefix + child.name, text)
        if isinstance(child, ast.ClassDef):
            find_docstrings(child, f"{prefix}{child.name}.", found)


def import_module(path: str) -> Any:
    """Imports a file as a part of its package, or else from its own folder, as `python -m doctest` does."""
    folder, name = os.path.split(os.path.abspath(path[: -len(".py")]))
    while os.path.exists(os.path.join(folder, "__init__.py")) and folder != os.getcwd():
        folder, package = os.path.split(folder)
        name = f"{package}.{name}"
    sys.path.insert(0, folder)
    return importlib.import_module(name.replace(".__init__", ""))


def make_test(path: str, name: str, docstring: str) -> Callable[[], None]:
    def test() -> None:
        __tracebackhide__ = True
        names = dict(vars(import_module(path)))
        examples = doctest.DocTestParser().get_doctest(docstring, names, name, path, None)
        lines: list[str] = []
        results = doctest.DocTestRunner(verbose=False, optionflags=OPTIONS).run(examples, out=lines.append)

        if results.failed:
            # The heading names a line of the instructor's file, which would mislead.
            report = "".join(lines)
            pytest.fail(report[max(report.find("Failed example:"), 0) :], pytrace=False)
        if not examples.examples:
            pytest.fail("The docstring has no example.", pytrace=False)

    setattr(test, "__test__", True)  # noqa: B010
    return test


def define(prefix: str, path: str, source: str, names: list[str]) -> None:
    """Defines a test for each of the names, from the instructor's source of the file at `path`."""
    found: dict[str, str] = {}
    try:
        tree = ast.parse(source)
    except SyntaxError as error:
        raise SystemExit(f"The instructor's {path} is not valid Python: {error}") from None
    find_docstrings(tree, "", found)

    for name in names:
        globals()[prefix + name] = make_test(path, name, found.get(name) or ast.get_docstring(tree) or "")
