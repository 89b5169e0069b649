"""JupyterHub with the shipped configuration."""

from .course import STARTER
from .machine import Machine, is_listening, require, wait_until
from .options import REPOSITORY
from .tab import Tab

PORT = 8000
# How many pieces of output JupyterLab replays after a reload.
REPLAYED_PIECES = 1000


def start(machine: Machine) -> None:
    configuration = REPOSITORY / "data/ops/examples/jupyterhub_config.py"
    machine.start("jupyterhub", "jupyterhub", "--config", configuration, cwd=machine.folder)
    log = machine.output / "jupyterhub.log"
    wait_until("JupyterHub", lambda: is_listening(PORT) and "is now running" in log.read_text())


class JupyterTab(Tab):
    pieces = 0

    def count_piece(self, message: str | bytes) -> None:
        self.pieces += str(message).startswith('["stdout"')

    def open_terminal(self) -> None:
        (self.student.home / ".profile").write_text(". ~/.bashrc\nexport EDITOR=vim\n")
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
        if self.student == self.machine.students[-1]:
            self.outlast_replay()
        else:
            self.use_vim()
        self.page.reload()

    def outlast_replay(self) -> None:
        """Works until the start of the app's output is no longer replayed."""
        before = self.pieces

        def has_outlasted() -> bool:
            self.press("j k " * 50)
            self.wait_for("2 of 2")
            return self.pieces > before + REPLAYED_PIECES

        wait_until("enough output", has_outlasted)

    def use_vim(self) -> None:
        """Leaves vim's queries in the output, which the reloaded terminal answers again."""
        self.press("e")
        self.wait_for(r"hours\.py. .*\d+B")
        self.type(":q\n")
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
