"""Sets up the machine and the course, and sends each student on the journey."""

import argparse
import os
import shutil
import sys
import tempfile
from pathlib import Path

from playwright.sync_api import Error, sync_playwright

from . import code_server, journey, jupyterhub
from .course import Course
from .machine import TIMEOUT_SECONDS, DrillError, Machine, require, run
from .options import parse

# Without WebGL, the terminal's text is in the page.
CHROMIUM_FLAGS = ["--disable-gpu", "--disable-3d-apis", "--disable-quic", "--window-position=0,0", "--window-size=1400,900"]


def drill(options: argparse.Namespace, folder: Path) -> None:
    machine = Machine(folder, options.bin, options.output)
    course = Course(folder / "staff", options.bin.resolve())
    machine.start_display()
    if not options.code_server:
        jupyterhub.start(machine)

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(
            executable_path=shutil.which("chromium"), headless=False, args=CHROMIUM_FLAGS
        )
        for student in machine.students:
            if options.code_server:
                code_server.start(machine, options.code_server.absolute(), student)
            page = browser.new_page(no_viewport=True)
            page.set_default_timeout(TIMEOUT_SECONDS * 1000)
            tab = (code_server.CodeTab if options.code_server else jupyterhub.JupyterTab)(page, student, machine)
            try:
                journey.run(tab, course)
            except (DrillError, Error):
                tab.screenshot("failed")
                print(tab.screen())
                raise
            page.close()


def main() -> None:
    options = parse()
    options.output.mkdir(parents=True, exist_ok=True)
    try:
        require(os.getppid() == 1 and len(run("ip", "-oneline", "address")) == 0, "run scripts/browser-drill")
        with tempfile.TemporaryDirectory(prefix="hub-", ignore_cleanup_errors=True) as folder:
            os.chmod(folder, 0o755)
            drill(options, Path(folder))
    except (DrillError, Error) as error:
        sys.exit(f"FAILED: {error}\nSee the screenshots and logs in {options.output}.")
    print(f"Passed. The screenshots are in {options.output}.")


main()
