"""Three nodes with TLS, and a course with one assignment."""

import csv
import json
import os
import secrets
import shlex
from pathlib import Path
from typing import Any

from .machine import Student, require, run, wait_until

STARTER = "minutes = int(input())\n\nprint(hours)\n"
SOLUTION = "print(int(input()) // 60)\n"


class Course:
    def __init__(self, folder: Path, programs: Path) -> None:
        self.folder = folder
        self.programs = programs
        folder.mkdir(mode=0o700)

        self.cluster("start", "--tls")
        os.environ["LECTERN_ENDPOINTS"] = self.cluster("address")
        code = (folder / "cluster/admin-code").read_text().strip()
        self.staff("activate admin --code-stdin --password-stdin", stdin=f"{code}\n{secrets.token_hex(12)}\n")
        self.create()

    def cluster(self, *arguments: str) -> str:
        return run(self.programs / "lectern-demo", "cluster", *arguments, "--dir", self.folder / "cluster")

    def staff(self, line: str, stdin: str = "") -> str:
        environment = os.environ | {f"LECTERN_{kind}_DIR": str(self.folder / kind) for kind in ("CONFIG", "STATE")}
        program = self.programs / "lectern-instructor"
        return run(program, *shlex.split(line), stdin=stdin, cwd=self.folder, env=environment)

    def create(self) -> None:
        files = {"starter/hours.py": STARTER, "solution/hours.py": SOLUTION, "inputs/hour": "60", "inputs/day": "1440"}
        for name, text in files.items():
            (self.folder / name).parent.mkdir(exist_ok=True)
            (self.folder / name).write_text(text)

        self.staff("course create cs101 --title Programming --time-zone UTC")
        self.staff("course publish cs101")
        self.staff(
            "assignment create cs101/hw1 --title Hours --points 10 --due +3d --types files --extensions py "
            "--attempts 1 --starter starter --published"
        )
        self.staff("test new solution inputs --output tests")
        self.staff("test set cs101/hw1 tests --public tests")

    def invite(self, student: Student) -> str:
        """Enrols the student, and returns their one-time code."""
        name = student.name
        (self.folder / "class.csv").write_text(f"user_id,login_id,name\n{student.uid},{name},{name.title()}\n")
        self.staff("roster import cs101 --enrollments class.csv")
        self.staff(f"roster codes cs101 {name} --output {name}.csv")
        with (self.folder / f"{name}.csv").open() as codes:
            return list(csv.reader(codes))[-1][4]

    def leader(self) -> str:
        status: Any = json.loads(self.cluster("status", "--json"))
        return str(status["leader"] or "")

    def kill_leader(self) -> str:
        wait_until("a leader", self.leader)
        leader = self.leader()
        self.cluster("kill", leader)
        return leader

    def check_submission(self, student: Student) -> None:
        """Checks that the cluster has the student's own work once, and that their receipt proves it."""
        stored = json.loads(self.staff(f"--json submission show cs101/hw1 {student.name}"))
        require(stored["attempt"] == 1, f"the work was submitted twice: {stored}")
        require([file["name"] for file in stored["files"]] == ["hours.py"], f"other files were submitted: {stored}")

        self.staff(f"submission download cs101/hw1 {student.name} --dir {student.name}")
        work = next((self.folder / student.name).rglob("hours.py")).read_text()
        require(f"by {student.name}" in work, f"this is not {student.name}'s work: {work}")

        receipts = json.loads(student.shell("lectern-student --json receipt list"))["receipts"]
        require(len(receipts) == 1, f"expected one receipt: {receipts}")
        path = Path(receipts[0]["path"])
        require(stored["files"][0]["digest"] in path.read_text(), f"{path} is for other work")
        student.shell(f"lectern-student receipt verify {shlex.quote(str(path))}")
