"""Reads the commands that the drill runs from the operator's manual, so that the two can't drift apart."""

import re

from .errors import Failure
from .host import REPOSITORY

FENCED_BLOCK = re.compile(r"^ *```\w*\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)


def read(page: str) -> str:
    return (REPOSITORY / "docs/operating" / page).read_text()


def blocks(page: str) -> list[list[str]]:
    """Returns the lines of each code block, without their prompts."""
    return [
        [line.strip().removeprefix("$ ") for line in text.splitlines()] for text in FENCED_BLOCK.findall(read(page))
    ]


def block(page: str, start: str) -> list[str]:
    """Returns the first code block that begins with `start`."""
    for lines in blocks(page):
        if lines[0].startswith(start):
            return lines
    raise Failure(f"docs/operating/{page} has no code block that begins with `{start}`")


def command(page: str, start: str) -> str:
    """Returns the first command that begins with `start`, from a code block or from the text."""
    in_blocks = [line for lines in blocks(page) for line in lines]
    in_text: list[str] = re.findall(r"`([^`]+)`", FENCED_BLOCK.sub("", read(page)))
    for line in in_blocks + in_text:
        if line.startswith(start):
            return line
    raise Failure(f"docs/operating/{page} has no command that begins with `{start}`")


class Manual:
    """Every command that the drill takes from the manual. A missing one fails the drill before any machine boots."""

    def __init__(self) -> None:
        self.install = command("setup.md", "sudo apt install")
        self.setup = command("setup.md", "sudo lectern-server setup")
        self.add_node = command("setup.md", "sudo lectern-monitor add node cs2.example.org")
        self.add_runner = command("runners.md", "sudo lectern-monitor add runner r1.example.org")
        self.check_runner = command("runners.md", "sudo lectern-runner check")
        self.restart = command("networks.md", "sudo systemctl restart lectern")
        self.address = command("networks.md", "sudo lectern-monitor address")
        self.drain = command("cluster.md", "lectern-monitor drain N")
        self.undrain = command("cluster.md", "lectern-monitor restore N")
        self.upgrade_node = block("upgrades.md", "sudo apt install ./lectern_")
        self.upgrade_runner = block("upgrades.md", "sudo apt install ./lectern-runner")
        self.back_up = command("backups.md", "systemctl start lectern-backup")
        self.list_backups = command("backups.md", "sudo -u lectern lectern-server backup list")
        self.restore = block("backups.md", "sudo chown")
        self.reset_runner = command("backups.md", "sudo rm /etc/lectern-runner")

        self.compose_start = block("containers.md", "echo LECTERN_HOST=")
        self.compose_address = command("containers.md", "docker compose exec node1 lectern-container monitor address")
        self.compose_copy_backups = block("containers.md", "docker compose cp")
        self.compose_rejoin = block("containers.md", "docker compose exec node2 lectern-container invite")
        self.compose_restore = block("containers.md", "docker compose down")


def printed(pattern: str, output: str) -> str:
    """Returns what the pattern's group matches in a program's output, such as a command to run next."""
    match = re.search(pattern, output, re.MULTILINE)
    if not match:
        raise Failure(f"found nothing like `{pattern}` in this output:\n{output}")
    return match[1]
