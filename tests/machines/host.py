"""Runs the host's tools."""

import shutil
import subprocess
from pathlib import Path

from .errors import Unprepared

REPOSITORY = Path(__file__).resolve().parents[2]

# Each tool, with its Debian package.
TOOLS = {
    "qemu-system-x86_64": "qemu-system-x86",
    "qemu-img": "qemu-utils",
    "mmdebstrap": "mmdebstrap",
    "mkfs.ext4": "e2fsprogs",
    "ssh": "openssh-client",
    "ip": "iproute2",
    "dpkg-deb": "dpkg",
}


def require_tools() -> None:
    missing = [package for tool, package in TOOLS.items() if not shutil.which(tool)]
    if missing:
        raise Unprepared(f"tools are missing; run: sudo apt install {' '.join(missing)}")


def run(*command: str | Path) -> str:
    """Runs a tool that must succeed, and returns its output."""
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise Unprepared(f"{command[0]} exited with {result.returncode}:\n{result.stderr[-3000:].rstrip()}")
    return result.stdout
