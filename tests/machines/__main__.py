"""Prepares the drill, runs it and cleans up."""

import logging
import os
import resource
import shutil
import sys
import tempfile
from pathlib import Path

from . import host, image, network
from .clock import Clock
from .compose_drill import PROGRAMS, ComposeDrill
from .drill import Drill, Site
from .errors import Failure, Unprepared
from .machine import HAS_KVM, cut_power
from .manual import Manual
from .options import Options, parse
from .packages import NAMES, Packages
from .progress import say
from .systemd_drill import SystemdDrill

DISK_GIB = 4


def find_packages(options: Options) -> tuple[Packages, Packages | None]:
    """Returns the packages to test, and those of --old."""
    packages = Packages.find(options.packages, (*NAMES, *PROGRAMS) if options.compose else NAMES)
    old = Packages.find(options.old) if options.old else None
    if old and not old.is_older_than(packages):
        raise Unprepared(f"--old has version {old.version}, which isn't older than {packages.version}")
    return packages, old


def prepare(options: Options) -> Drill:
    manual = Manual()
    if os.geteuid() != 0:
        raise Unprepared("building a Debian system and isolating its network need root; run this with sudo")
    host.require_tools()
    clock = Clock(options.slowdown)
    packages, old = find_packages(options)

    # This part runs twice. The first time, it can reach the mirror, and fills the cache.
    system = image.guest_image(image.DOCKER_HOST if options.compose else image.SERVER, options.mirror)
    container_base = image.container_base(options.mirror) if options.compose else None
    network.isolate()

    if shutil.disk_usage(tempfile.gettempdir()).free < DISK_GIB << 30:
        raise Unprepared(f"the machines need {DISK_GIB} GiB in {tempfile.gettempdir()}; make room, or set TMPDIR")
    folder = Path(tempfile.mkdtemp(prefix="lectern-machines-"))
    logging.basicConfig(filename=folder / "commands.log", format="%(asctime)s %(message)s", level=logging.INFO)
    say(f"The machines {'use KVM' if HAS_KVM else 'are emulated'}. Their disks and logs are in {folder}.")
    network.name_guests(folder)
    site = Site(folder, manual, packages, system, clock, network.Switch(clock))

    if container_base:
        return ComposeDrill(site, container_base)
    if not old and "upgrade" in options.steps:
        old = packages.repack_as_older(folder / "old")
    return SystemdDrill(site, old, has_sync=not options.without_sync)


def run(drill: Drill, steps: list[str]) -> int:
    try:
        drill.run(steps)
    except Failure as failure:
        say(f"FAILED: {failure}")
        drill.save_logs()
        say(f"The commands, journals and disks are in {drill.site.folder}.")
        return 1
    finally:
        cut_power(drill.machines)

    shutil.rmtree(drill.site.folder)
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    say(f"Passed, with {len(drill.course.submitted)} receipts, in {usage.ru_utime + usage.ru_stime:.0f} CPU seconds.")
    return 0


def main() -> int:
    options = parse()
    try:
        if options.check_manual:
            Manual()
            return 0
        return run(prepare(options), options.steps)
    except (Failure, Unprepared) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1 if isinstance(error, Failure) else 3
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
