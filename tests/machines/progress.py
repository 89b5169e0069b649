"""Prints what the drill does, and waits for conditions."""

import time
from collections.abc import Callable

from .errors import Failure

# Emulated machines on a busy host are very slow, and the drill measures no speed.
PATIENCE_SECONDS = 1200
STARTED = time.monotonic()


def say(text: str) -> None:
    minutes, seconds = divmod(int(time.monotonic() - STARTED), 60)
    print(f"{minutes:3}:{seconds:02}  {text}", flush=True)


def passed(claim: str) -> None:
    say(f"  ok  {claim}")


def wait_for[T](what: str, check: Callable[[], T], pause_seconds: float = 3) -> T:
    """Repeats `check` until it raises no Failure, and returns its result. Reports the last failure if time runs out."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            return check()
        except Failure as failure:
            if time.monotonic() > deadline:
                raise Failure(f"waited {PATIENCE_SECONDS} seconds for {what}: {failure}") from None
        time.sleep(pause_seconds)
