"""Runs a command of an operator or a user, and records it in the drill's transcript."""

import logging
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .errors import Failure

TIME_LIMIT_SECONDS = 3600
transcript = logging.getLogger("transcript")


@dataclass(frozen=True)
class Result:
    label: str
    code: int
    stdout: str
    stderr: str

    def ok(self) -> str:
        """Returns the standard output of a command that must have succeeded."""
        if self.code != 0:
            raise Failure(f"`{self.label}` exited with {self.code}:\n{(self.stdout + self.stderr)[-3000:].rstrip()}")
        return self.stdout


def execute(label: str, command: Sequence[str | Path], stdin: str = "", env: Mapping[str, str] | None = None) -> Result:
    try:
        process = subprocess.run(
            command, input=stdin, env=env, capture_output=True, text=True, timeout=TIME_LIMIT_SECONDS, check=False
        )
    except subprocess.TimeoutExpired:
        raise Failure(f"`{label}` didn't end within {TIME_LIMIT_SECONDS} seconds") from None

    transcript.info("%s\n%s%s[exit %d]", label, process.stdout, process.stderr, process.returncode)
    return Result(label, process.returncode, process.stdout, process.stderr)
