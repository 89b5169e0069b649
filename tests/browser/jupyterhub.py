"""JupyterHub with the shipped configuration."""

import shutil
from pathlib import Path

from .course import STARTER
from .machine import Machine, is_listening, require, run, wait_until
from .options import REPOSITORY
from .tab import Tab

PORT = 8000
EXAMPLES = REPOSITORY / "data/ops/examples"
SERVER_SETTINGS = Path("/usr/local/etc/jupyter")
# How many pieces of output JupyterLab replays after a reload.
REPLAYED_PIECES = 1000


def start(machine: Machine) -> None:
    run("mount", "--types", "tmpfs", "tmpfs", SERVER_SETTINGS.parent)
    SERVER_SETTINGS.mkdir()
    shutil.copy(EXAMPLES / "jupyter_server_config.py", SERVER_SETTINGS)

    configuration = EXAMPLES / "jupyterhub_config.py"
    machine.start("jupyterhub", "jupyterhub", "--config", configuration, cwd=machine.folder)
    log = machine.output / "jupyterhub.log"
    wait_until("JupyterHub", lambda: is_listening(PORT) and "is now running" in log.read_text())


class JupyterTab(Tab):
    pieces = 0

    def count_piece(self, message: str | bytes) -> None:
        self.pieces += str(message).startswith('["stdout"')

    @property
    def editor(self) -> str:
        return "nano" if self.student == self.machine.students[-1] else "vim"

    def open_terminal(self) -> None:
        (self.student.home / ".profile").write_text(f". ~/.bashrc\nexport EDITOR={self.editor}\n")
        page = self.page
        page.on("websocket", lambda socket: socket.on("framereceived", self.count_piece))
        page.goto(f"http://127.0.0.1:{PORT}")
        page.fill("#username_input", self.student.name)
        page.fill("#password_input", self.student.password)
        page.click("#login_submit")
        page.locator(".jp-LauncherCard", has_text="Terminal").click()
        page.get_by_role("button", name="No", exact=True).click()

    def open_editor(self) -> None:
        page = self.page
        for name in ("hw1", "hours.py"):
            page.locator(".jp-DirListing-item", has_text=name).dblclick()
        page.locator(".cm-content").wait_for()

        # Drag the editor's tab to the upper half.
        area = page.locator("#jp-main-dock-panel").bounding_box()
        assert area
        page.locator("#jp-main-dock-panel .lm-TabBar-tab", has_text="hours.py").hover()
        page.mouse.down()
        page.mouse.move(area["x"] + area["width"] / 2, area["y"] + area["height"] / 6, steps=6)
        page.mouse.up()
        page.locator(".cm-line").nth(2).click()

    def reload(self) -> None:
        self.reload_in_editor()
        if self.student == self.machine.students[-1]:
            self.outlast_replay()
        self.page.reload()

    def outlast_replay(self) -> None:
        """Works until the start of the app's output is no longer replayed."""
        before = self.pieces

        def has_outlasted() -> bool:
            self.press("j k " * 50)
            self.wait_for("2 of 2")
            return self.pieces > before + REPLAYED_PIECES

        wait_until("enough output", has_outlasted)

    def reload_in_editor(self) -> None:
        """Reloads in the middle of a line. Answers to replayed queries would end up in the file."""
        path = self.student.home / "hw1/hours.py"
        before = path.read_text()
        is_vim = self.editor == "vim"
        self.press("e")
        self.wait_for(r"hours\.py. .*\d+B" if is_vim else "GNU nano")
        self.type("i# before" if is_vim else "# before")
        self.wait_for("# before")

        self.page.reload()
        self.wait_for("# before")
        self.page.locator("#jupyterlab-splash").wait_for(state="detached")
        self.focus_terminal()
        self.type(" and after\n")
        self.screenshot("editor-reloaded")
        self.press("Escape Z Z" if is_vim else "ctrl+s ctrl+x")

        wait_until("the saved file", lambda: path.exists() and path.read_text() not in ("", before))
        after = path.read_text()
        require(after.replace("# before and after\n", "") == before, f"the reload typed into the file: {after!r}")
        self.wait_for("2 of 2")

    def check_host(self) -> str:
        self.find("hw1", "Hours")
        self.wait_for(r"(?s)Attempt 1.*Autograder.*hours\.py")
        self.press("2 End")
        self.wait_for("▸ hours.py")
        self.press("o")
        self.wait_for("Save as: hours.py")
        self.screenshot("save-as")
        self.press("Return")
        self.wait_for("Checksum verified")
        require((self.student.home / "hours.py").read_text() == STARTER, "the saved file differs")
        return "o saves a file that no viewer opens"
