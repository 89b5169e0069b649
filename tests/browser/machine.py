"""The department's machine: its accounts, programs and services, all private to the drill's namespaces."""

import os
import secrets
import shutil
import socket
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .options import PROGRAMS

STUDENTS_GROUP = 61000
TIMEOUT_SECONDS = 180


class DrillError(Exception):
    """A step of the drill has failed."""


def require(condition: object, problem: str) -> None:
    if not condition:
        raise DrillError(problem)


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        require(time.monotonic() < deadline, f"timed out waiting for {what}")
        time.sleep(0.4)


def run(*command: str | Path, stdin: str = "", **options: Any) -> str:
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False, **options)
    require(done.returncode == 0, f"{' '.join(map(str, command))} failed: {done.stderr}")
    return str(done.stdout).strip()


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@dataclass
class Student:
    name: str
    uid: int
    home: Path
    password: str = field(default_factory=lambda: secrets.token_hex(8))

    def account(self) -> dict[str, Any]:
        """Returns the options that make `subprocess` run a program as this student."""
        environment = {name: os.environ[name] for name in ("PATH", "LECTERN_ENDPOINTS")}
        environment |= {"HOME": str(self.home), "SHELL": "/bin/bash", "LANG": "C.UTF-8"}
        return {"user": self.uid, "group": STUDENTS_GROUP, "extra_groups": [], "cwd": self.home, "env": environment}

    def shell(self, line: str) -> str:
        return run("sh", "-ec", line, **self.account())


class Machine:
    def __init__(self, folder: Path, programs: Path, output: Path) -> None:
        self.folder = folder
        self.output = output
        self.students = [Student("ada", 61001, folder / "ada"), Student("ben", 61002, folder / "ben")]

        run("ip", "link", "set", "lo", "up")
        self.install(programs)
        self.add_accounts()

    def install(self, programs: Path) -> None:
        (self.folder / "bin").mkdir()
        for program in PROGRAMS:
            shutil.copy(programs / program, self.folder / "bin")
        os.environ["PATH"] = f"{self.folder}/bin:{os.environ['PATH']}"

    def add_accounts(self) -> None:
        passwd = Path("/etc/passwd").read_text()
        shadow = ""
        for student in self.students:
            student.home.mkdir(mode=0o700)
            os.chown(student.home, student.uid, STUDENTS_GROUP)
            (student.home / ".bashrc").write_text(f"PATH={self.folder}/bin:$PATH\nPS1='{student.name}$ '\n")
            (student.home / ".profile").write_text(". ~/.bashrc\n")

            hashed = run("openssl", "passwd", "-6", "-stdin", stdin=student.password)
            passwd = f"{student.name}:x:{student.uid}:{STUDENTS_GROUP}::{student.home}:/bin/bash\n{passwd}"
            shadow += f"{student.name}:{hashed}:::::::\n"

        group = f"students:x:{STUDENTS_GROUP}:\n{Path('/etc/group').read_text()}"
        for name, text in {"passwd": passwd, "shadow": shadow, "group": group}.items():
            (self.folder / name).write_text(text)
            run("mount", "--bind", self.folder / name, f"/etc/{name}")

    def start(self, name: str, *command: str | Path, **options: Any) -> None:
        """Starts a service, which ends with the drill's namespace."""
        with (self.output / f"{name}.log").open("w") as log:
            subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options)

    def start_display(self) -> None:
        # Without a lock or a socket file, the display can't collide with one outside the namespace.
        self.start("display", "Xvfb", ":77", "-nolock", "-nolisten", "unix", "-screen", "0", "1400x900x24")
        os.environ["DISPLAY"] = ":77"
        wait_until("the display", lambda: "X77" in Path("/proc/net/unix").read_text())
