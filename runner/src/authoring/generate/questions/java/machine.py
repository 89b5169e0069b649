"""Parses and runs programs in `LecternExamples.java`. The sandbox around it is what makes this safe."""

from __future__ import annotations

import base64
import json
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from feedback import Event
from language import Skip

# These make short runs quick, and keep the virtual machine's warnings out of its replies.
OPTIONS = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx384m", "-Xlog:disable"]
# Numbers are formatted in the same way on every machine.
OPTIONS += ["-Duser.language=en", "-Duser.country=US"]


class Node:
    """A node of javac's syntax tree. Its kind is a name in `com.sun.source.tree.Tree.Kind`."""

    def __init__(self, kind: str, name: str, start: int, end: int, text: str) -> None:
        self.kind = kind
        self.name = name
        self.start = start
        self.end = end
        self.text = text
        self.parent = self
        self.children: list[Node] = []

    def walk(self) -> Iterator[Node]:
        yield self
        for child in self.children:
            yield from child.walk()

    def ancestors(self) -> Iterator[Node]:
        if self.parent is not self:
            yield self.parent
            yield from self.parent.ancestors()

    def method(self) -> str:
        """Returns the name of the method that the node is in."""
        return next((it.name for it in [self, *self.ancestors()] if it.kind == "METHOD"), "")

    def called_name(self) -> str:
        return self.children[0].name if self.kind in ("METHOD_INVOCATION", "NEW_CLASS") else ""

    def initializer(self) -> Node | None:
        if self.kind != "VARIABLE" or not self.children:
            return None
        last = self.children[-1]
        return last if self.text[: last.start - self.start].rstrip().endswith("=") else None


class Run(NamedTuple):
    output: str
    events: list[Event]


class Machine:
    """Starts Java when it is first needed, and again after an example has ended it."""

    def __init__(self) -> None:
        self.classes = ""
        self.process: subprocess.Popen[str] | None = None

    def start(self) -> subprocess.Popen[str]:
        if not self.classes:
            self.classes = tempfile.mkdtemp()
            sources = sorted(map(str, Path(__file__).parent.glob("*.java")))
            command = ["javac", *(f"-J{it}" for it in OPTIONS), "-nowarn", "-d", self.classes, *sources]
            subprocess.run(command, stdout=sys.stderr, check=True)

        command = ["java", *OPTIONS, "-cp", self.classes, "LecternExamples"]
        return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def request(self, action: str, program: str) -> Any:
        process = self.process = self.process or self.start()
        assert process.stdin and process.stdout
        process.stdin.write(f"{action} {base64.b64encode(program.encode()).decode()}\n")
        process.stdin.flush()

        try:
            return json.loads(process.stdout.readline())
        except ValueError:
            process.kill()
            process.wait()
            self.process = None
            raise Skip("fails") from None

    def parse(self, program: str) -> Node:
        nodes = self.request("parse", program)
        if nodes is None:
            raise Skip("not_java")

        path: list[Node] = []
        for kind, name, start, end, depth in nodes:
            node = Node(kind, name, start, end, program[start:end] if start >= 0 else "")
            if depth > 0:
                node.parent = path[depth - 1]
                node.parent.children.append(node)
            path[depth:] = [node]
        return path[0]

    def run(self, program: str) -> Run | None:
        """Returns None if the program doesn't compile."""
        reply = self.request("run", program)
        if reply is None:
            return None
        if not reply:
            raise Skip("fails")

        output, events = reply
        return Run(output, [Event(int(subject) if subject.isdigit() else subject, value) for subject, value in events])
