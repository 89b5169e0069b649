"""code-server with its default layout and keys."""

import json
from pathlib import Path

from .machine import Machine, Student, is_listening, require, wait_until
from .tab import Tab

# The drill reads the terminal from the page, which needs the renderer without a GPU.
SETTINGS = {"terminal.integrated.gpuAcceleration": "off", "workbench.startupEditor": "none", "git.confirmSync": False}


def port(student: Student) -> int:
    return 8000 + student.uid % 100


def start(machine: Machine, program: Path, student: Student) -> None:
    folder = ".local/share/code-server/User"
    student.shell(f"mkdir -p work {folder}; echo '{json.dumps(SETTINGS)}' >{folder}/settings.json")
    options = ["--auth", "none", "--disable-telemetry", "--disable-update-check", "--disable-workspace-trust"]
    options += ["--extensions-dir", str(student.home / ".extensions")]
    address = f"127.0.0.1:{port(student)}"
    machine.start(f"code-server-{student.name}", program, "--bind-addr", address, *options, **student.account())
    wait_until("code-server", lambda: is_listening(port(student)))


class CodeTab(Tab):
    def open_folder(self, name: str) -> None:
        self.page.goto(f"http://127.0.0.1:{port(self.student)}/?folder={self.student.home / name}")
        self.page.locator(".explorer-folders-view").wait_for()

    def open_terminal(self) -> None:
        self.open_folder("work")
        self.page.locator(".editor-group-container").click()
        self.press("ctrl+grave")

    def open_editor(self) -> None:
        if self.student == self.machine.students[-1]:
            self.press("e")
        else:
            self.click_traceback()
        self.page.get_by_text("Ln 3, Col").wait_for()
        self.page.locator(".editor-instance .monaco-editor.focused").wait_for()

    def click_traceback(self) -> None:
        self.wait_for('File "hours.py", line 3')
        rows = self.screen().split("\n")
        row = next(number for number, text in enumerate(rows) if '"hours.py"' in text)
        area = self.page.locator(".xterm-screen:visible").bounding_box()
        assert area
        x = area["x"] + area["width"] * (rows[row].index('"hours.py"') + 4) / max(map(len, rows))
        y = area["y"] + area["height"] * (row + 0.5) / len(rows)

        # VS Code looks for links only once the pointer is over the line.
        def is_link() -> bool:
            self.page.mouse.move(x - 10, y)
            self.page.mouse.move(x, y)
            self.page.keyboard.down("Control")
            return bool(self.page.locator(".xterm-cursor-pointer").count())

        wait_until("a link in the traceback", is_link)
        self.page.mouse.click(x, y)
        self.page.keyboard.up("Control")

    def reload(self) -> None:
        self.page.reload()

    def check_host(self) -> str:
        self.press("alt+h")
        self.wait_for("esc close")

        # The only attempt is used, but a pull and a push with nothing new must still succeed.
        committed = self.student.shell(
            "git clone -q lectern::cs101/hw1 clone; cd clone; git pull -q; git push -q; "
            "mkdir .vscode; echo {} >.vscode/settings.json; echo pass >>hours.py; git add --all; "
            "git -c user.name=Student -c user.email=student@example.org commit -qm More; git ls-files"
        )
        require(".vscode" not in committed, "the clone doesn't ignore the editor's files")

        self.open_folder("clone")
        self.page.locator(".activitybar .action-item", has=self.page.get_by_label("Source Control")).click()
        self.page.locator(".monaco-button", has_text="Sync Changes").click()
        message = self.page.locator(".dialog-message-container").inner_text().strip()
        self.screenshot("refused-push")
        require("NOT submitted" in message and "attempt" in message, f"Source Control says: {message}")
        return f"Source Control says: {message}"
