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

FILE = "<example>"
MAX_EVENTS = 400
MAX_VALUE_LENGTH = 60
MAX_OUTPUT_LENGTH = 1000
MAX_MEMORY = 256 << 20


class Run(NamedTuple):
    output: str
    steps: list[tuple[int, str]]
    """Line numbers, and what each line did."""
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


def variables(frame: FrameType) -> dict[str, str]:
    found = {name: value for name, value in frame.f_locals.items() if not name.startswith(("__", "."))}
    for name, value in list(found.items()):
        if type(value).__module__ == "__main__" and type(value).__dictoffset__:
            found.update({f"{name}.{field}": part for field, part in vars(value).items() if "__" not in field})
    texts = {name: repr(value) for name, value in found.items() if is_plain(value)}
    return {name: text for name, text in texts.items() if len(text) <= MAX_VALUE_LENGTH}


class Recorder:
    def __init__(self) -> None:
        self.output = io.StringIO()
        self.reported = 0
        self.steps: list[tuple[int, str]] = []
        self.lines: list[int] = []
        self.calls = 0
        self.depth = 0
        # For each frame: its running line, and its variables before that line.
        self.stack: list[tuple[int, dict[str, str]]] = []

    def trace(self, frame: FrameType, event: str, argument: Any) -> Any:
        if frame.f_code.co_filename != FILE:
            return None
        if len(self.lines) > MAX_EVENTS:
            os._exit(1)

        now = variables(frame)
        name = frame.f_code.co_name
        is_function = frame.f_code.co_flags & 1 and not name.startswith("<")
        if event == "call":
            self.stack.append((0, now))
            if is_function:
                self.calls += 1
                self.depth = max(self.depth, len(self.stack) - 1)
            return self.trace

        self.finish_line(now)
        if event != "exception":
            self.steps.append((self.stack[-1][0], f"goes to {frame.f_lineno}"))
        self.stack[-1] = (frame.f_lineno, now)
        if event == "line":
            self.lines.append(frame.f_lineno)
        elif event == "exception" and argument[0] not in (StopIteration, GeneratorExit):
            self.steps.append((frame.f_lineno, f"raises `{argument[0].__name__}`"))
        elif event == "return":
            self.stack.pop()
            if is_function and argument is not None and is_plain(argument) and len(repr(argument)) <= MAX_VALUE_LENGTH:
                self.steps.append((frame.f_lineno, f"gives `{argument!r}`"))
        return self.trace

    def finish_line(self, now: dict[str, str]) -> None:
        line, before = self.stack[-1]
        changed = [f"`{name} = {text}`" for name, text in now.items() if before.get(name) != text]
        if changed:
            self.steps.append((line, "makes " + ", ".join(changed[:3])))

        printed = self.output.getvalue()[self.reported :]
        self.reported += len(printed)
        if printed.strip():
            self.steps.append((line, f"prints `{' '.join(printed[:MAX_OUTPUT_LENGTH].split())}`"))


def record(code: str, is_traced: bool) -> Run:
    resource.setrlimit(resource.RLIMIT_CPU, (1, 1))
    resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY, MAX_MEMORY))
    signal.alarm(20)
    os.dup2(2, 1)

    recorder = Recorder()
    sys.stdout = recorder.output
    program = compile(code, FILE, "exec", dont_inherit=True)
    sys.settrace(recorder.trace if is_traced else None)
    exec(program, {"__name__": "__main__"})
    sys.settrace(None)

    output = recorder.output.getvalue()[:MAX_OUTPUT_LENGTH]
    return Run(output, recorder.steps, recorder.lines, recorder.calls, recorder.depth)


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
    return Run(*json.loads(text)) if text and status == 0 else None
