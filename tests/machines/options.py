"""The drill's command line."""

import argparse
from dataclasses import dataclass
from pathlib import Path

from .compose_drill import ComposeDrill
from .host import REPOSITORY
from .machine import HAS_KVM
from .systemd_drill import SystemdDrill

DESCRIPTION = """\
Installs Lectern's packages on three virtual machines, with the manual's own commands. While students submit, it
upgrades the nodes, cuts their power, reboots and reinstalls one, and restores a backup onto an empty machine. The work
of every receipt must be stored once, and get the right grade.

Run it as root, on Linux on x86-64. It uses KVM if it can, and emulates the machines otherwise. They have no route out.
"""

EPILOG = f"""\
steps, after the installation:
  {" ".join(SystemdDrill.STEPS)}
  with --compose: {" ".join(ComposeDrill.STEPS)}

exit codes: 0 passed, 1 failed, 2 wrong use, 3 this host can't run the drill
"""


@dataclass
class Options:
    packages: Path
    old: Path | None
    compose: bool
    steps: list[str]
    without_sync: bool
    slowdown: int
    mirror: str | None
    check_manual: bool


def parse() -> Options:
    parser = argparse.ArgumentParser(
        prog="scripts/machine-drill",
        description=DESCRIPTION,
        epilog=EPILOG,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        "--packages",
        type=Path,
        default=REPOSITORY / "data/run/packages",
        metavar="DIR",
        help="the output of scripts/package (default: data/run/packages)",
    )
    parser.add_argument(
        "--old",
        type=Path,
        metavar="DIR",
        help="the packages to upgrade from (default: the same programs, repacked with a lower version)",
    )
    parser.add_argument("--compose", action="store_true", help="run compose.yaml on one machine instead")
    parser.add_argument("--steps", nargs="+", metavar="STEP", help="run only these steps, in their usual order")
    parser.add_argument(
        "--without-sync", action="store_true", help="stop the nodes from syncing; the drill must then fail"
    )
    parser.add_argument(
        "--mirror", metavar="URL", help="the Debian mirror for the machines' system (default: the one apt uses)"
    )
    parser.add_argument(
        "--check-manual", action="store_true", help="only check that the manual has the drill's commands"
    )
    parser.add_argument(
        "--slowdown",
        type=int,
        default=1 if HAS_KVM else 4,
        metavar="N",
        help="run the machines' clocks N times slower, which stretches their timeouts (default: 1 with KVM, else 4)",
    )
    options = Options(**vars(parser.parse_args()))

    steps = ComposeDrill.STEPS if options.compose else SystemdDrill.STEPS
    for step in options.steps or []:
        if step not in steps:
            parser.error(f"there is no step `{step}`; choose from: {' '.join(steps)}")
    options.steps = [step for step in steps if step in (options.steps or steps)]

    if options.slowdown < 1:
        parser.error("--slowdown must be 1 or more")
    if options.old and "upgrade" not in options.steps:
        parser.error("--old needs the step `upgrade`")
    if options.without_sync and (options.compose or "cut-all" not in options.steps):
        parser.error("--without-sync needs the step `cut-all`, and doesn't work with --compose")
    return options
