"""Writes values as short texts. It never calls the student's own `__repr__`, which could change the run."""

from __future__ import annotations

import contextlib
import enum
import types
from collections import deque
from itertools import islice
from typing import Any, Callable, Iterable, Mapping

MAX_CHARS = 80
MAX_ITEMS = 10
MAX_DEPTH = 3
# A value that doubles in an endless loop would fill the memory long before the step limit.
MAX_SIZE = 10_000_000
BRACKETS = {list: "[]", tuple: "()", set: "{}", frozenset: "{}", deque: "[]"}
# The objects of these modules are shown as they write themselves.
VALUE_MODULES = ("decimal", "fractions", "datetime", "pathlib", "numpy")
DEFINITIONS = (type, types.FunctionType, types.BuiltinFunctionType, types.MethodType)


class TooLarge(Exception):
    """A value has grown too large to go on."""


def shorten(text: str, limit: int = MAX_CHARS) -> str:
    """Keeps both ends of a long text."""
    tail = limit // 4
    return text if len(text) <= limit else f"{text[: limit - tail - 1]}…{text[-tail:]}"


def require_small(size: int) -> None:
    if size > MAX_SIZE:
        raise TooLarge


def show_variables(variables: Mapping[str, Any]) -> dict[str, str]:
    """Describes the variables that hold data, as opposed to modules, functions and classes under their own names."""
    shown = {}
    for name, value in list(variables.items()):
        kind = type(value)
        if not str(name).isidentifier() or name.startswith("__") or kind is types.ModuleType:
            continue
        if kind.__module__ in ("typing", "__future__"):
            continue
        if not issubclass(kind, DEFINITIONS) or getattr(value, "__name__", "") != name:
            shown[shorten(name)] = show(value)
    return shown


def show(value: Any, depth: int = 0) -> str:
    try:
        return shorten(describe(value, depth))
    except TooLarge:
        raise
    except Exception:  # noqa: BLE001 (a student's __repr__ may raise anything)
        return f"<{type(value).__name__}>"


def describe(value: Any, depth: int) -> str:
    kind = type(value)
    if kind is int:
        require_small(value.bit_length() * 10)
        return repr(value) if value.bit_length() < 1000 else f"<about {int(value.bit_length() * 0.30103)} digits>"
    if kind in (str, bytes, bytearray):
        require_small(len(value))
        return repr(value if len(value) <= 2 * MAX_CHARS else value[:MAX_CHARS] + value[-MAX_CHARS:])
    if value is None or kind in (bool, float, complex, range):
        return repr(value)
    if issubclass(kind, DEFINITIONS):
        return f"<{'class' if issubclass(kind, type) else 'function'} {value.__name__}>"
    if issubclass(kind, enum.Enum):
        return f"{kind.__name__}.{value.name}"
    return "…" if depth >= MAX_DEPTH else describe_compound(value, depth + 1)


def describe_compound(value: Any, depth: int) -> str:
    kind = type(value)
    if issubclass(kind, dict):
        pairs = join(dict.items(value), dict.__len__(value), lambda it: f"{show(it[0], depth)}: {show(it[1], depth)}")
        return f"{{{pairs}}}"

    base: Any = next((base for base in BRACKETS if issubclass(kind, base)), None)
    if base is not None:
        size = base.__len__(value)
        if base in (set, frozenset) and size == 0:
            return "set()"
        items = join(base.__iter__(value), size, lambda item: show(item, depth))
        if base in (list, tuple, deque) and size > MAX_ITEMS:
            items += f", {show(base.__getitem__(value, -1), depth)}"
        brackets = BRACKETS[base]
        return brackets[0] + items + ("," if base is tuple and size == 1 else "") + brackets[1]

    if issubclass(kind, BaseException):
        return f"{kind.__name__}({join(value.args, len(value.args), lambda item: show(item, depth))})"
    if kind.__module__.partition(".")[0] in VALUE_MODULES:
        return " ".join(repr(value).split())

    fields = attributes(value)
    if fields is None:
        return f"<{kind.__name__}>"
    return f"{kind.__name__}({join(fields.items(), len(fields), lambda it: f'{it[0]}={show(it[1], depth)}')})"


def attributes(value: Any) -> dict[str, Any] | None:
    """Returns an object's attributes, with the data of its class. Returns None for types in C and plain values."""
    kind = type(value)
    if kind.__module__.partition(".")[0] in ("builtins", "_io", *VALUE_MODULES):
        return None

    fields = {}
    classes = [base for base in reversed(kind.__mro__) if base.__module__ == kind.__module__]
    for name, member in [pair for base in classes for pair in vars(base).items()]:
        if isinstance(member, types.MemberDescriptorType):
            # A slot is empty until it is assigned.
            with contextlib.suppress(AttributeError):
                fields[name] = member.__get__(value)
        elif not name.startswith("_") and not hasattr(type(member), "__get__"):
            fields[name] = member
    if kind.__dictoffset__:
        fields.update(object.__getattribute__(value, "__dict__"))
    return fields


def join(items: Iterable[Any], size: int, show_item: Callable[[Any], str]) -> str:
    require_small(size)
    if size <= MAX_ITEMS:
        return ", ".join(map(show_item, items))
    return ", ".join(map(show_item, islice(items, MAX_ITEMS // 2))) + f", … {size} in all"
