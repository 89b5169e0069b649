"""What each student does, in either host."""

from .course import Course
from .tab import Tab


def activate(tab: Tab, code: str) -> None:
    student = tab.student
    tab.type("clear; lectern-student\n")
    tab.wait_for("alt-t")
    tab.screenshot("sign-in")
    tab.press("alt+t")
    tab.wait_for("(?i)new password")
    tab.type(f"{student.name}\t{code}\t{student.password}\t{student.password}\n")
    tab.wait_for("Hours")
    tab.screenshot("home")
    tab.press("q")
    tab.wait_for(rf"{student.name}\$")


def pass_tests(tab: Tab) -> None:
    tab.type("lectern-student start hw1 && touch hw1/Untitled.ipynb && lectern-student\n")
    tab.wait_for("Hours")
    tab.find("hw1 tests", "tests")
    tab.wait_for("failed.*on this machine")

    tab.open_editor()
    tab.screenshot("failure")
    tab.press("Home shift+End BackSpace")
    tab.type(f"print(minutes // 60)  # by {tab.student.name}")
    tab.press("ctrl+s")
    tab.wait_for("2 of 2")
    tab.screenshot("passed")


def reload(tab: Tab) -> None:
    tab.focus_terminal()
    tab.reload()

    # A damaged screen lacks the parts that rarely change.
    tab.wait_for("(?s)home / cs101/hw1.*2 of 2.*ctrl-s submit")
    tab.page.locator(".xterm.enable-mouse-events").wait_for()
    tab.screenshot("reloaded")


def submit(tab: Tab, course: Course) -> str:
    """Kills the leader just before the student confirms, and returns its number."""
    tab.focus_terminal()
    tab.press("ctrl+s")
    tab.wait_for("left out: Untitled.ipynb")
    tab.press("ctrl+s")
    tab.wait_for(r"Submit cs101/hw1\?")
    tab.screenshot("review")

    leader = course.kill_leader()
    tab.press("y")
    tab.wait_for("Submitted")
    tab.screenshot("receipt")
    return leader


def run(tab: Tab, course: Course) -> None:
    def report(step: str) -> None:
        print(f"{tab.student.name}: {step}", flush=True)

    tab.open_terminal()
    tab.wait_for(rf"{tab.student.name}\$")
    tab.focus_terminal()
    activate(tab, course.invite(tab.student))
    report("activated the account")

    pass_tests(tab)
    report("edited the starter code, and the tests pass")

    reload(tab)
    report("reloaded the tab")

    leader = submit(tab, course)
    course.check_submission(tab.student)
    report(f"submitted with the leader, node {leader}, killed; the receipt is valid and matches the work")

    course.cluster("restart", leader)
    report(tab.check_host())
