"""Explains an answer by the values that a run gave to the program's expressions and variables.

Each expression or variable gets at most one line, however often a loop reaches it.
"""

from __future__ import annotations

import itertools
import re
from enum import Enum
from typing import NamedTuple

MAX_LINES = 7
MAX_LINE_LENGTH = 110
MAX_EXPRESSION_LENGTH = 70
MAX_FILLED_LENGTH = 40
# The subject of an event whose value names an exception.
CAUGHT = "exception"


class Kind(Enum):
    OPERAND = "Its value only appears in the line of the expression around it."
    RESULT = "It gets a line."
    ASSIGNED = "It gets a line if it has one value. Its variable's line shows several."
    SEQUENCE = "Its value lists the members that a loop gets from it."


class Watch(NamedTuple):
    """The place of an expression whose values are recorded."""

    start: int
    end: int
    kind: Kind


class Event(NamedTuple):
    subject: int | str
    """The index of a watch, a variable as `FUNCTION:NAME`, or `CAUGHT`."""
    value: str
    """The value as code, or empty if it can't be shown."""


class Rule(NamedTuple):
    """A fact that explains an expression, if that matches the pattern once its operands' values are filled in."""

    pattern: str
    text: str


class Line(NamedTuple):
    text: str
    time: int
    """When its subject got its last value."""
    is_detail: bool


def quote(code: str) -> str:
    return f"`{code}`"


def fit(parts: list[str], separator: str, room: int) -> str:
    """Joins the parts, and leaves out those before the last that don't fit."""
    shown = list(parts)
    while len(separator.join(shown)) > room and len(shown) > 3:
        shown[-3:-1] = ["…"]
    return separator.join(shown)


def in_turn(values: list[str]) -> list[str]:
    runs = [(value, len(list(run))) for value, run in itertools.groupby(values)]
    return [quote(value) + {1: "", 2: " twice"}.get(count, f" {count} times") for value, count in runs]


class Explanation:
    def __init__(self, program: str, watches: list[Watch], events: list[Event], rules: list[Rule]) -> None:
        self.program = program
        self.watches = watches
        self.unused_rules = list(rules)
        self.values: dict[int | str, list[str]] = {}
        self.times: dict[int | str, int] = {}
        for time, (subject, value) in enumerate(events):
            values = self.values.setdefault(subject, [])
            if isinstance(subject, int) or values[-1:] != [value]:
                values.append(value)
                self.times[subject] = time

        for subject, values in list(self.values.items()):
            if any(not value or "`" in value for value in values):
                del self.values[subject]

    def only_value(self, index: int) -> str | None:
        values = self.values.get(index, [])
        return values[0] if len(values) == 1 and self.watches[index].kind != Kind.SEQUENCE else None

    def filled_in(self, outer: Watch) -> str:
        """Returns an expression with values in the place of its operands."""
        text = ""
        position = outer.start
        for index, watch in sorted(enumerate(self.watches), key=lambda it: (it[1].start, -it[1].end)):
            value = self.only_value(index)
            if value is None or watch == outer or watch.start < position or watch.end > outer.end:
                continue

            text += self.program[position : watch.start]
            position = watch.end
            is_grouped = re.search(r"(?<![\w)\]])\($", text) and self.program[position] == ")"
            if is_grouped and position < outer.end:
                text = text[:-1]
                position += 1
            is_argument = text.endswith(("(", "[", ", ")) and self.program[position] in ")],"
            text += f"({value})" if value.startswith("-") and not is_argument else value
        return text + self.program[position : outer.end]

    def take_rule(self, expression: str) -> str:
        for rule in self.unused_rules:
            if re.fullmatch(rule.pattern, expression):
                self.unused_rules.remove(rule)
                return f". {rule.text}."
        return ""

    def describe_expression(self, watch: Watch, values: list[str]) -> str | None:
        code = self.program[watch.start : watch.end]
        fits = len(code) <= MAX_EXPRESSION_LENGTH and not re.search("[`\n]", code)
        if watch.kind == Kind.OPERAND or not fits or values == [code]:
            return None
        if watch.kind == Kind.SEQUENCE:
            return f"{quote(code)} gives {values[0]}" if len(set(values)) == 1 else None
        if len(values) > 1:
            turns = fit(in_turn(values), ", then " if len(set(values)) < 3 else ", ", MAX_LINE_LENGTH - len(code))
            return None if watch.kind == Kind.ASSIGNED else f"{quote(code)} is {turns}"

        filled = self.filled_in(watch)
        is_useful = filled not in (code, values[0]) and len(filled) <= MAX_FILLED_LENGTH
        step = f"{quote(filled)}, which is " if is_useful else ""
        return f"{quote(code)} is {step}{quote(values[0])}{self.take_rule(filled)}"

    def label(self, variable: str) -> str:
        function, _, name = variable.partition(":")
        namesakes = [it for it in self.values if isinstance(it, str) and it.partition(":")[2] == name]
        return f"{quote(name)} in {quote(function)}" if function and len(namesakes) > 1 else quote(name)

    def describe_variable(self, variable: str, values: list[str]) -> str | None:
        if len(values) == 1 or [", ".join(values)] in self.values.values():
            return None
        return f"{self.label(variable)}: {fit([quote(it) for it in values], ' → ', MAX_LINE_LENGTH)}"

    def is_detail(self, index: int) -> bool:
        """Returns true if an expression is part of another that gets a line."""
        inner = self.watches[index]
        outers = [it for at, it in enumerate(self.watches) if at != index and at in self.values]
        return any(it.start <= inner.start and inner.end <= it.end for it in outers)

    def lines(self) -> list[Line]:
        lines: list[Line] = []
        for subject, values in sorted(self.values.items(), key=lambda it: self.times[it[0]]):
            if isinstance(subject, int):
                text = self.describe_expression(self.watches[subject], values)
            elif subject == CAUGHT:
                text = describe_exceptions(values)
            else:
                text = self.describe_variable(subject, values)
            if text and not (lines and lines[-1].text == text):
                lines.append(Line(text, self.times[subject], isinstance(subject, int) and self.is_detail(subject)))
        return lines

    def final_values(self) -> list[str]:
        variables = [(name, values) for name, values in self.values.items() if isinstance(name, str)]
        return [f"{self.label(name)} is {quote(values[-1])}" for name, values in variables]


def describe_exceptions(names: list[str]) -> str:
    quoted = " and ".join(quote(name.strip('"')) for name in dict.fromkeys(names))
    return f"The code raises {quoted}, so it skips ahead to a handler"


def explain(program: str, watches: list[Watch], events: list[Event], rules: list[Rule]) -> list[str]:
    """Returns the feedback's lines, in the order of the run. If there are too many, details and early ones go first."""
    explanation = Explanation(program, watches, events, rules)
    kept = sorted(explanation.lines(), key=lambda it: (not it.is_detail, it.time))[-MAX_LINES:]
    return [line.text for line in sorted(kept, key=lambda it: it.time)] or explanation.final_values()[-MAX_LINES:]
