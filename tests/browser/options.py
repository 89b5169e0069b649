"""The drill's command line. Running this module only checks it."""

import argparse
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
PROGRAMS = ("lectern-student", "git-remote-lectern", "lectern-runner", "lectern-check")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/browser-drill",
        description="Two students activate their accounts, pass the tests, reload the tab and submit while the leader "
        "is killed. It runs a real JupyterHub on loopback, presses real keys in Chromium, and needs root.",
    )
    parser.add_argument("--bin", type=Path, default=REPOSITORY / "target/debug", help="the folder of the programs")
    parser.add_argument("--code-server", type=Path, metavar="PROGRAM", help="use this instead of JupyterHub")
    parser.add_argument(
        "--output", type=Path, default=REPOSITORY / "data/run/browser-drill", help="the folder for screenshots and logs"
    )
    options = parser.parse_args()

    for program in (*PROGRAMS, "lectern-demo", "lectern-server", "lectern-instructor"):
        if not (options.bin / program).is_file():
            parser.error(f"{options.bin} has no {program}; run cargo build --workspace")
    if options.code_server and not options.code_server.is_file():
        parser.error(f"there is no program {options.code_server}")
    return options


if __name__ == "__main__":
    parse()
