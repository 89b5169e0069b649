"""The guests' time, which passes more slowly than the host's if they are emulated.

An emulated machine on a busy host stalls for seconds, and nodes give up a connection that is silent for two. Slow
clocks stretch every timeout in the guests, so Lectern keeps its default settings. qemu's own -icount won't do, because
it lets the guests' clocks drift apart.
"""

import time
from pathlib import Path

from .errors import Unprepared

LIBFAKETIME = Path("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1")


class Clock:
    def __init__(self, slowdown: int) -> None:
        if slowdown > 1 and not LIBFAKETIME.exists():
            raise Unprepared("slow clocks need libfaketime; run: sudo apt install libfaketime")
        self.slowdown = slowdown
        self.started = time.time()

    def now(self) -> float:
        return self.started + (time.time() - self.started) / self.slowdown

    def follower(self) -> list[str]:
        """Returns the prefix for a command that starts now and should follow this clock. See libfaketime's README."""
        if self.slowdown == 1:
            return []
        offset = self.now() - time.time()
        return ["env", "LC_ALL=C", f"LD_PRELOAD={LIBFAKETIME}", f"FAKETIME={offset:+.3f} x{1 / self.slowdown}"]
