"""A course whose students submit in the background."""

import csv
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .errors import expect
from .people import COURSE, Person, Student, Work
from .progress import PATIENCE_SECONDS

STUDENTS = ("ada", "bob", "cleo")
# Every submission is tested in a guest, so students pause unless the drill is waiting for receipts.
PAUSE_SECONDS = 600

TESTS = """#!/bin/sh
# The tests of {assignment}. This line makes the runner prepare them anew for each assignment.
cd /autograder/submission
for n in 1 2 3; do
  if [ "$(echo $n | lectern-check student sh square.sh)" = $((n * n)) ]; then echo "ok - $n"; else echo "not ok - $n"; fi
done >/autograder/results/cases.tap
"""


class Course:
    def __init__(self, programs: Path, folder: Path) -> None:
        folder.mkdir()
        self.folder = folder
        self.admin = Person("admin", programs / "lectern-instructor", folder)
        self.students = [Student(name, programs / "lectern-student", folder) for name in STUDENTS]
        self.assignments: list[str] = []

    @property
    def submitted(self) -> list[Work]:
        """All work that has a receipt."""
        return [work for student in self.students for work in student.submitted]

    def create(self, address: str, admin_code: str) -> None:
        self.admin.activate(address, admin_code)
        self.admin.run("course", "create", COURSE, "--title", "Drill", "--time-zone", "UTC", "--instructor", "admin")
        self.admin.run("course", "publish", COURSE)

        roster = self.folder / "roster.csv"
        roster.write_text("user_id,login_id,name\n" + "".join(f"{name},{name},{name.title()}\n" for name in STUDENTS))
        self.admin.run("roster", "import", COURSE, "--enrollments", roster)

        codes_file = self.folder / "codes.csv"
        self.admin.run("roster", "codes", COURSE, *STUDENTS, "--output", codes_file)
        codes = {row["login_id"]: row["code"] for row in csv.DictReader(codes_file.read_text().splitlines())}
        for student in self.students:
            student.activate(address, codes[student.name])

        self.add_assignment()

    def add_assignment(self) -> None:
        """Creates an assignment with tests. From now on, the students submit to it."""
        assignment = f"hw{len(self.assignments) + 1}"
        script = self.folder / assignment / "run_autograder"
        script.parent.mkdir()
        script.write_text(TESTS.format(assignment=assignment))
        script.chmod(0o755)

        target = f"{COURSE}/{assignment}"
        settings = [
            "--title",
            assignment,
            "--points",
            "3",
            "--due",
            "+7d",
            "--types",
            "files",
            "--post-manually",
            "false",
        ]
        self.admin.run("assignment", "create", target, *settings)
        self.admin.run("test", "set", target, script.parent)
        self.assignments.append(assignment)

    def move_to(self, address: str) -> None:
        """Signs everybody in to a restored cluster."""
        for person in [self.admin, *self.students]:
            person.sign_in(address)

    def submit_once(self) -> None:
        for student in self.students:
            student.submit(self.assignments[-1])

    @contextmanager
    def submitting(self) -> Iterator[Traffic]:
        """Lets the students submit during the block. Afterwards, waits until all their work has a receipt."""
        traffic = Traffic(self.students, self.assignments[-1])
        try:
            yield traffic
        finally:
            traffic.stop()
        traffic.join()


class Traffic:
    """A thread for each student, which submits again and again."""

    def __init__(self, students: list[Student], assignment: str) -> None:
        self.changed = threading.Condition()
        self.receipts = 0
        self.wanted = 0
        self.is_stopped = False
        self.error: Exception | None = None
        self.threads = [threading.Thread(target=self.submit, args=(it, assignment), daemon=True) for it in students]
        for thread in self.threads:
            thread.start()

    def submit(self, student: Student, assignment: str) -> None:
        try:
            while not self.is_stopped:
                student.submit(assignment)
                with self.changed:
                    self.receipts += 1
                    self.changed.notify_all()
                    self.changed.wait_for(lambda: self.is_stopped or self.receipts < self.wanted, PAUSE_SECONDS)
        except Exception as error:  # noqa: BLE001 (the main thread reports it)
            with self.changed:
                self.error = error
                self.changed.notify_all()

    def await_receipts(self, count: int) -> None:
        """Makes all students submit without a pause, and returns the moment that `count` more receipts have arrived.

        The other students are then still waiting for theirs.
        """
        with self.changed:
            self.wanted = self.receipts + count
            self.changed.notify_all()
            has_ended = self.changed.wait_for(lambda: self.error or self.receipts >= self.wanted, PATIENCE_SECONDS)
        if self.error:
            raise self.error
        expect(bool(has_ended), f"the students didn't get {count} receipts within {PATIENCE_SECONDS} seconds")

    def stop(self) -> None:
        with self.changed:
            self.is_stopped = True
            self.changed.notify_all()

    def join(self) -> None:
        for thread in self.threads:
            thread.join()
        if self.error:
            raise self.error
