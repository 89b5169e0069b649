"""A student's browser tab. Keys go through the X server, because injected ones bypass the browser's shortcuts."""

import re
from abc import ABC, abstractmethod

from playwright.sync_api import Page

from .machine import Machine, Student, run, wait_until


class Tab(ABC):
    def __init__(self, page: Page, student: Student, machine: Machine) -> None:
        self.page = page
        self.student = student
        self.machine = machine

    @abstractmethod
    def open_terminal(self) -> None:
        """Signs in to the host, and opens a terminal."""

    @abstractmethod
    def open_editor(self) -> None:
        """Opens the starter code beside the workbench, with the cursor on its third line."""

    @abstractmethod
    def reload(self) -> None:
        """Reloads the tab while it shows the workbench."""

    @abstractmethod
    def check_host(self) -> str:
        """Starts at the receipt, checks what is special about this host, and says what it found."""

    def press(self, keys: str) -> None:
        run("xdotool", "key", "--delay", "60", *keys.split())

    def type(self, text: str) -> None:
        run("xdotool", "type", "--delay", "30", text.replace("\n", "\r"))

    def screen(self) -> str:
        rows = self.page.locator(".xterm-rows:visible > div").all_text_contents()
        return "\n".join(rows).replace("\xa0", " ")

    def wait_for(self, pattern: str) -> None:
        wait_until(f"`{pattern}` in the terminal", lambda: re.search(pattern, self.screen()))

    def focus_terminal(self) -> None:
        self.page.locator(".xterm:visible .xterm-helper-textarea").focus()

    def find(self, words: str, title: str) -> None:
        """Opens something from the app's menu."""
        self.type(f":{words}")
        self.wait_for(f"(?s){words}.*{title}")
        self.press("Return")

    def screenshot(self, name: str) -> None:
        self.page.screenshot(path=self.machine.output / f"{self.student.name}-{name}.png")
