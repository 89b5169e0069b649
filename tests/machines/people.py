"""The people who use the cluster. Their apps run on the host, and reach the guests through forwarded ports."""

import json
import random
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .errors import expect
from .progress import PATIENCE_SECONDS
from .shell import Result, execute

COURSE = "cs101"
PASSWORD = "only for the machine drill"
# The apps' exit codes for "no majority answers", "queued on this machine" and "may or may not have been done".
OUTAGE_CODES = (4, 5, 6)


def outlast_outage(command: Callable[[], Result]) -> str:
    """Repeats a command while it reports an outage, and returns its output. Any other error is a failure."""
    deadline = time.monotonic() + 3 * PATIENCE_SECONDS
    while (result := command()).code in OUTAGE_CODES and time.monotonic() < deadline:
        time.sleep(5)
    return result.ok()


class Person:
    def __init__(self, name: str, app: Path, folder: Path) -> None:
        self.name = name
        self.app = app
        self.folder = folder / name
        self.folder.mkdir(exist_ok=True)

    def attempt(self, *arguments: str | Path, stdin: str = "") -> Result:
        env = {"LECTERN_CONFIG_DIR": f"{self.folder}/config", "LECTERN_STATE_DIR": f"{self.folder}/state"}
        label = f"{self.name}$ {self.app.name} {' '.join(map(str, arguments))}"
        return execute(label, [self.app, "--timeout", "2m", *arguments], stdin, env)

    def run(self, *arguments: str | Path, stdin: str = "") -> str:
        return self.attempt(*arguments, stdin=stdin).ok()

    def read(self, *arguments: str | Path) -> str:
        """Runs a command that changes nothing, and so can be repeated."""
        return outlast_outage(lambda: self.attempt(*arguments))

    def ask(self, *arguments: str | Path) -> Any:
        return json.loads(self.read("--json", *arguments))

    def activate(self, address: str, code: str) -> None:
        self.run("connect", address)
        self.run("activate", self.name, "--code-stdin", "--password-stdin", stdin=f"{code}\n{PASSWORD}\n")

    def sign_in(self, address: str) -> None:
        self.run("connect", address)
        self.run("sign-in", self.name, "--password-stdin", stdin=f"{PASSWORD}\n")


@dataclass(frozen=True)
class Work:
    """One attempt of a student, with the score that it deserves."""

    student: Student
    assignment: str
    attempt: int
    score: int

    def __str__(self) -> str:
        return f"{self.student.name}'s attempt {self.attempt} at {self.assignment}"

    @property
    def folder(self) -> Path:
        return self.student.folder / f"{self.assignment}-{self.attempt}"

    @property
    def receipt(self) -> Path:
        return self.folder.with_suffix(".receipt")


class Student(Person):
    def __init__(self, name: str, app: Path, folder: Path) -> None:
        super().__init__(name, app, folder)
        self.submitted: list[Work] = []

    def submit(self, assignment: str) -> None:
        """Submits new work, and keeps trying through an outage until it has a receipt."""
        work = self.write(assignment)
        target = f"{COURSE}/{assignment}"

        def send() -> Result:
            # Without the id, the app would compare times, and mistake the previous attempt for a later one, because the
            # host's clock can run faster than the guests'.
            if queued := self.ask("outbox", "list")["queued"]:
                return self.attempt("outbox", "send", queued[0]["id"])
            return self.attempt("submit", target, *sorted(work.folder.iterdir()), "--receipt", work.receipt)

        def download_receipt() -> Result:
            return self.attempt("receipt", "download", target, "--attempt", str(work.attempt), "--output", work.receipt)

        outlast_outage(send)
        # `outbox send` saves no receipt.
        if not work.receipt.exists():
            outlast_outage(download_receipt)

        # The student waits for each receipt, so their nth work must be their nth attempt.
        receipt = work.receipt.read_text()
        expect(
            f"\nattempt: {work.attempt}\n" in receipt,
            f"{work} has another number, so an attempt was lost or stored twice:\n{receipt}",
        )
        self.submitted.append(work)

    def write(self, assignment: str) -> Work:
        """Writes a solution that is right for the numbers up to its score, and a file that no other attempt has."""
        attempt = 1 + sum(work.assignment == assignment for work in self.submitted)
        # No work deserves 0, because that is also what broken tests give.
        work = Work(self, assignment, attempt, score=random.randint(1, 3))

        work.folder.mkdir()
        (work.folder / "square.sh").write_text(f'read -r n\n[ "$n" -gt {work.score} ] || echo $((n * n))\n')
        # Files travel in chunks of 256 KiB, and small work takes a shorter path.
        (work.folder / "data.bin").write_bytes(random.randbytes(300_000 if attempt % 3 == 0 else 2_000))
        return work
