"""Asks lectern-monitor about the cluster."""

import json
from collections.abc import Callable
from typing import Any

from .course import Course
from .errors import expect
from .people import Person
from .progress import passed, wait_for


def await_voters(course: Course, count: int) -> Any:
    """Waits until the cluster has `count` members, all of them healthy voters. Returns the leader's entry.

    The monitor runs on the host, with the administrator's saved connection, because starting it in a guest is slow.
    """
    monitor = Person(course.admin.name, course.admin.app.with_name("lectern-monitor"), course.folder)

    def leader() -> Any:
        answer = json.loads(monitor.run("--json", "members"))
        members = answer["members"]
        states = [(member["standing"], member["health"]) for member in members]
        expect(states == [("voter", "healthy")] * count, f"the members are {states}")

        leaders = [member for member in members if member["node"] == answer["leader"]]
        expect(bool(leaders), "no node leads")
        return leaders[0]

    return wait_for(f"{count} healthy voters", leader, pause_seconds=10)


def await_clean_doctor(run_monitor: Callable[[str], str]) -> None:
    """Waits until `doctor` finds no problem. `run_monitor` runs the monitor on a node, with the given arguments."""
    report = json.loads(wait_for("a clean `doctor`", lambda: run_monitor("--json doctor"), pause_seconds=30))
    warnings = [finding["message"] for finding in report["findings"] if finding["level"] != "ok"]
    passed(" ".join(["`doctor` finds no problem.", *(f"It warns: {warning}" for warning in warnings)]))
