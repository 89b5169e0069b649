"""What the drill's two modes share: the machines, the course, the runner and the order of the steps."""

from abc import ABC, abstractmethod
from dataclasses import dataclass
from pathlib import Path

from . import network
from .audit import audit, check_score
from .clock import Clock
from .course import Course
from .image import Image
from .machine import Machine
from .manual import Manual, printed
from .packages import Packages
from .progress import passed, say

ADDRESS = r"(lectern://[^'\s]+)"
ADMIN_CODE = r"only once: (\S+)"


@dataclass(frozen=True)
class Site:
    """The surroundings of a drill."""

    folder: Path
    manual: Manual
    packages: Packages
    image: Image
    clock: Clock
    switch: network.Switch


class Drill(ABC):
    """A mode of the drill. It has a method for each of its steps."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.manual = site.manual
        self.course = Course(site.packages.extract("lectern", site.folder / "apps"), site.folder / "people")
        self.machines: list[Machine] = []

    @abstractmethod
    def install(self) -> None:
        """Boots the machines, and sets up the cluster, a runner and the course."""

    @abstractmethod
    def run_monitor(self, arguments: str) -> str:
        """Runs lectern-monitor on a node, as an operator."""

    @abstractmethod
    def journal_command(self) -> str:
        """Returns the command that prints a machine's logs."""

    def run(self, steps: list[str]) -> None:
        """Runs the steps. After each one, checks the receipts that it brought. Finally checks all of them again."""
        for name in ["install", *steps]:
            say(name)
            earlier = set(self.course.submitted)
            getattr(self, name.replace("-", "_"))()
            audit(self.course, [work for work in self.course.submitted if work not in earlier])

        say("all receipts")
        audit(self.course, self.course.submitted)

    def add_runner(self, machine: Machine, packages: Packages) -> None:
        machine.run(f"sudo apt install {packages.in_guest('lectern-runner')}")
        arguments = self.manual.add_runner.removeprefix("sudo lectern-monitor ")
        advice = self.run_monitor(arguments.replace("r1.example.org", machine.host_name))
        machine.run(printed(r"^(sudo lectern-runner join .*)$", advice))
        passed(f"a runner has joined on {machine.name}")

    def submit_before_backup(self) -> None:
        """Also waits for the results. After a restore, a test that was running waits for its lease to expire."""
        self.course.submit_once()
        for student in self.course.students:
            check_score(self.course, student.submitted[-1])

    def save_logs(self) -> None:
        for machine in self.machines:
            if machine.is_on:
                (machine.folder / "journal.log").write_text(machine.attempt(self.journal_command()).stdout)
