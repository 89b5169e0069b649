"""Runs a program in a child process, and records what it does. The sandbox around it is what makes this safe."""

from __future__ import annotations

import io
import json
import os
import resource
import signal
import sys
from types import FrameType
from typing import Any, NamedTuple

from feedback import CAUGHT, Event

from .places import SEE, watched

FILE = "<example>"
MAX_EVENTS = 400
MAX_VALUES = 5000
MAX_VALUE_LENGTH = 60
MAX_OUTPUT_LENGTH = 1000
MAX_MEMORY = 256 << 20


class Run(NamedTuple):
    output: str
    events: list[Event]
    lines: list[int]
    """The lines that ran, in order."""
    calls: int
    depth: int


def is_plain(value: object, depth: int = 3) -> bool:
    """Showing any other value could run the example's own code."""
    if isinstance(value, (list, tuple, dict)) and type(value) in (list, tuple, dict):
        parts = [*value, *value.values()] if isinstance(value, dict) else value
        return depth > 0 and len(parts) < MAX_VALUE_LENGTH and all(is_plain(part, depth - 1) for part in parts)
    return type(value) in (int, float, str, bool, type(None))


def show(value: object) -> str:
    """Returns a value as code, a range as its members, and nothing for what is long or can't be shown."""
    if isinstance(value, range):
        members = [str(it) for it in value[:11]]
        return ", ".join(members if len(members) <= 10 else [*members[:3], "…", str(value[-1])]) or "no numbers"
    try:
        text = repr(value) if is_plain(value) else ""
    except ValueError:  # The number has too many digits.
        return ""
    return text if len(text) <= MAX_VALUE_LENGTH else ""


def variables(frame: FrameType) -> dict[str, str]:
    found = {name: value for name, value in frame.f_locals.items() if not name.startswith(("__", "."))}
    for name, value in list(found.items()):
        if type(value).__module__ == "__main__" and type(value).__dictoffset__:
            found.update({f"{name}.{field}": part for field, part in vars(value).items() if "__" not in field})
    return {name: show(value) for name, value in found.items() if is_plain(value)}


class Recorder:
    def __init__(self) -> None:
        self.events: list[Event] = []
        self.lines: list[int] = []
        self.calls = 0
        self.depth = 0
        # For each frame, its variables before its running line.
        self.stack: list[dict[str, str]] = []

    def see(self, index: int, value: object) -> object:
        if len(self.events) > MAX_VALUES:
            os._exit(1)
        self.events.append(Event(index, show(value)))
        return value

    def trace(self, frame: FrameType, event: str, argument: Any) -> Any:
        if frame.f_code.co_filename != FILE:
            return None
        if len(self.lines) > MAX_EVENTS:
            os._exit(1)

        name = frame.f_code.co_name
        is_function = frame.f_code.co_flags & 1 and not name.startswith("<")
        if event == "call":
            self.stack.append({})
            if is_function:
                self.calls += 1
                self.depth = max(self.depth, len(self.stack) - 1)
        elif event == "line":
            self.lines.append(frame.f_lineno)
        elif event == "exception" and argument[0] not in (StopIteration, GeneratorExit):
            self.events.append(Event(CAUGHT, argument[0].__name__))

        now = variables(frame)
        if is_function or name == "<module>":
            changed = [it for it in now if self.stack[-1].get(it) != now[it]]
            self.events += [Event(f"{name if is_function else ''}:{it}", now[it]) for it in changed]
        self.stack[-1] = now

        if event == "return":
            self.stack.pop()
        return self.trace


def record(code: str, is_traced: bool) -> Run:
    resource.setrlimit(resource.RLIMIT_CPU, (1, 1))
    resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY, MAX_MEMORY))
    signal.alarm(20)
    os.dup2(2, 1)

    recorder = Recorder()
    output = sys.stdout = io.StringIO()
    program = compile(watched(code)[0] if is_traced else code, FILE, "exec", dont_inherit=True)
    sys.settrace(recorder.trace if is_traced else None)
    exec(program, {"__name__": "__main__", SEE: recorder.see})  # noqa: S102 (this runs in the sandbox)
    sys.settrace(None)

    return Run(output.getvalue()[:MAX_OUTPUT_LENGTH], recorder.events, recorder.lines, recorder.calls, recorder.depth)


def run(code: str, is_traced: bool) -> Run | None:
    """Returns None if the program fails or runs for too long."""
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            with open(writer, "w") as pipe:
                json.dump(record(code, is_traced), pipe)
        finally:
            os._exit(0)

    os.close(writer)
    with open(reader) as pipe:
        text = pipe.read()
    _, status = os.waitpid(child, 0)
    if not text or status != 0:
        return None
    ran = Run(*json.loads(text))
    return ran._replace(events=[Event(*it) for it in ran.events])
