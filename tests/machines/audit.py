"""Checks the drill's promise: every receipt's work is stored once, and gets the right grade."""

import tempfile
from pathlib import Path
from typing import Any

from .course import Course
from .errors import Failure, expect
from .people import COURSE, Work
from .progress import passed, wait_for


def check_stored(course: Course, works: list[Work]) -> None:
    """Compares each receipt with the cluster's record, and the stored files with those that were submitted."""
    problems = []
    for work in works:
        try:
            course.admin.read("receipt", "verify", work.receipt)
            expect(download(work) == files_in(work.folder), "the stored files differ from the submitted ones")
        except Failure as failure:
            problems.append(f"{work}: {failure}")

    expect(not problems, "\n".join([f"the work of {len(problems)} of {len(works)} receipts is lost", *problems]))


def download(work: Work) -> dict[str, bytes]:
    with tempfile.TemporaryDirectory() as folder:
        target = f"{COURSE}/{work.assignment}"
        work.student.read("submission", "download", target, "--attempt", str(work.attempt), "--dir", folder)
        return files_in(Path(folder))


def files_in(folder: Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in folder.rglob("*") if file.is_file()}


def check_score(course: Course, work: Work) -> None:
    """Waits for the autograder's result, and compares it with the score that the work deserves."""

    def result() -> Any:
        target = f"{COURSE}/{work.assignment}"
        check = course.admin.ask("test", "results", target, work.student.name, "--attempt", str(work.attempt))["check"]
        expect(check["ended_at"] is not None, f"its state is {check['state']}")
        return check

    check = wait_for(f"the tests of {work}", result, pause_seconds=5)
    expect(check["score"] == str(work.score), f"{work} deserves {work.score} points, but its result is {check}")


def check_gradebook(course: Course) -> None:
    """Each student must have as many attempts as receipts, and the grade of the last one."""
    for assignment in course.assignments:
        rows = course.admin.ask("grade", "list", f"{COURSE}/{assignment}")["submissions"]
        found = {
            row["submitter"]["username"]: (row["attempts"], row["grade"] and row["grade"]["score"])
            for row in rows
            if row["attempts"]
        }
        expected = {
            work.student.name: (work.attempt, str(work.score))
            for work in course.submitted
            if work.assignment == assignment
        }
        expect(found == expected, f"the attempts and grades of {assignment} should be {expected}, but are {found}")


def audit(course: Course, works: list[Work]) -> None:
    expect(bool(works), "there is no receipt to check")
    check_stored(course, works)
    for work in works:
        check_score(course, work)
    check_gradebook(course)
    passed(f"the work of {len(works)} receipts is stored once, and has the right grade")
