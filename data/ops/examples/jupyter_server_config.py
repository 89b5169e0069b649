"""Keeps a reloaded tab from typing into JupyterLab's terminal. See docs/operating/browser.md.

After a reload, Jupyter replays a terminal's recent output. The browser answers the queries in it again, and
whichever program is running takes the answers for typed keys. This file removes the queries from the replay.
"""

import re
from collections import deque
from typing import Any

from jupyter_server_terminals.terminalmanager import TerminalManager  # type: ignore[import-not-found]

QUERY = re.compile(
    r"""
      \x1b \[ >? 0? c                          # device attributes
    | \x1b \[ > 0? q                           # the terminal's version
    | \x1b \[ \?? \d+ (n | \$p)                # the status, the cursor's position or a mode
    | \x1b \] [\d;]+ \? (\x07 | \x1b\\)        # a colour
    | \x1b P \$q [^\x1b]* \x1b\\               # a setting, such as the cursor's shape
    """,
    re.VERBOSE,
)


class Replay(deque[str]):
    """A terminal's recent output, which Jupyter copies for each tab that connects."""

    was_shown = False

    def copy(self) -> "Replay":
        output = "".join(self)
        # A shell may be waiting for the first tab's answers.
        if self.was_shown:
            output = QUERY.sub("", output)
        self.was_shown = True
        return Replay([output])


class Terminals(TerminalManager):  # type: ignore[misc]
    def new_terminal(self, **options: Any) -> Any:
        terminal = super().new_terminal(**options)
        terminal.read_buffer = Replay(maxlen=terminal.read_buffer.maxlen)
        return terminal


c = get_config()  # type: ignore[name-defined]  # noqa: F821
c.TerminalsExtensionApp.terminal_manager_class = Terminals
