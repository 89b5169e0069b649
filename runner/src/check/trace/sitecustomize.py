"""Starts the recorder in each Python program of a traced run. Python imports this module from `PYTHONPATH`.

It is also a pytest plugin, which runs each wanted test in a process of its own. PYTEST_DONT_REWRITE

`request.json`, beside this file, has the student's `files`, the wanted `tests`, and all `visible` tests. The trace of
the wanted test with index N goes to `trace-N.json` there. If the whole command is one test, `LECTERN_TRACE_TEST` is
its index.
"""

# mypy: ignore-missing-imports

from __future__ import annotations

import atexit
import json
import os
import signal
import sys
from types import TracebackType
from typing import Any, NoReturn

from lectern_recorder import Recorder, Step
from lectern_source import Sources

FOLDER = os.path.dirname(__file__)
TEST_VARIABLE = "LECTERN_TRACE_TEST"
# The time limit for the tests that run before a wanted one.
MAX_EARLIER_SECONDS = 3

with open(os.path.join(FOLDER, "request.json"), encoding="utf-8") as request_file:
    REQUEST = json.load(request_file)
SOURCES = Sources(REQUEST["files"])


def trace_path(index: int) -> str:
    return os.path.join(FOLDER, f"trace-{index}.json")


class Recording:
    """The recorder of this process, and the tests that its trace belongs to."""

    def __init__(self) -> None:
        self.restart([])

    def restart(self, tests: list[int]) -> None:
        """Forgets all steps. The command's own test takes precedence over `tests`."""
        self.tests = [int(os.environ[TEST_VARIABLE])] if TEST_VARIABLE in os.environ else tests
        self.error: BaseException | None = None
        self.recorder = Recorder(SOURCES, self.save_and_exit)
        self.recorder.start()

    def discard(self) -> None:
        self.recorder.pause()
        self.tests = []

    def save(self, trace: Step | None = None) -> None:
        trace = trace or self.recorder.finish(self.error)
        for index in self.tests if trace["steps"] else []:
            # A lone surrogate, as from a file name, is not valid in JSON.
            with open(trace_path(index), "w", encoding="utf-8", errors="replace") as file:
                json.dump(trace, file, ensure_ascii=False)
        self.tests = []

    def save_and_exit(self, trace: Step) -> NoReturn:
        self.save(trace)
        os._exit(1)


def find_tests(tests: list[Any], node: Any, is_file: bool = False) -> list[int]:
    """Returns the indices of the `tests` that are this test of pytest, or are in this file."""
    path, _, name = str(getattr(node, "lectern_id", node.nodeid)).partition("::")
    file = os.path.basename(path)
    if file in REQUEST["doctests"]:
        # The runner wrote this file, and names its tests after the module and the docstrings.
        file, name = REQUEST["doctests"][file], name[len(REQUEST["doctest_prefix"]) :]

    # A project's tests have the names of pytest's JUnit report.
    module = os.path.splitext(path)[0].replace("/", ".")

    def matches(test: Any) -> bool:
        if file in (test["tags"] or [file]):
            return is_file or test["name"] == name
        full_name = f"{test['tags'][0]}.{test['name']}"
        return full_name.startswith(f"{module}.") and (is_file or full_name == f"{module}.{name.replace('::', '.')}")

    return [at for at, test in enumerate(tests) if matches(test)]


def pytest_collectstart(collector: Any) -> None:
    # The import of a file gets the trace if it crashes or never ends.
    if collector.nodeid.endswith(".py"):
        RECORDING.restart(find_tests(REQUEST["tests"], collector, is_file=True))


def pytest_exception_interact(call: Any) -> None:
    RECORDING.error = call.excinfo.value
    RECORDING.save()


def pytest_collection_finish() -> None:
    RECORDING.discard()


def pytest_runtestloop(session: Any) -> bool:
    if TEST_VARIABLE in os.environ:
        passes_in_child([], session.items, int(os.environ[TEST_VARIABLE]))
        return True

    for at, item in enumerate(session.items):
        for index in find_tests(REQUEST["tests"], item)[:1]:
            if not passes_in_child([], [item], index):
                continue

            # It may fail because of what earlier tests leave behind. A hidden test's values must stay out of the trace.
            earlier = [it for it in session.items[:at] if find_tests(REQUEST["visible"], it)]
            mark_as_passing(index)
            if earlier and passes_in_child(earlier, [item], index):
                mark_as_passing(index)
    return True


def mark_as_passing(index: int) -> None:
    with open(trace_path(index), "w", encoding="utf-8") as file:
        json.dump({"missing": "passes"}, file)


def passes_in_child(earlier: list[Any], items: list[Any], index: int) -> bool:
    """Runs the `earlier` tests unrecorded, and then records `items` until one fails.

    They run in a child process, because the recorder ends the process of an endless loop.
    """
    child = os.fork()
    if child:
        return os.waitpid(child, 0)[1] == 0

    has_passed = False
    try:
        from _pytest.runner import runtestprotocol

        signal.signal(signal.SIGALRM, signal.SIG_DFL)
        signal.alarm(MAX_EARLIER_SECONDS)
        # Naming the next test keeps the fixtures that the two share.
        for item, following in zip(earlier, earlier[1:] + items):
            runtestprotocol(item, log=False, nextitem=following)
        signal.alarm(0)

        # A program that the test starts inherits the variable, and records its own trace.
        os.environ[TEST_VARIABLE] = str(index)
        for item, following in zip(items, [*items[1:], None]):
            RECORDING.restart([])
            has_passed = not any(report.failed for report in runtestprotocol(item, log=False, nextitem=following))
            RECORDING.save()
            if not has_passed:
                break
    finally:
        os._exit(0 if has_passed else 1)


def on_crash(kind: type[BaseException], error: BaseException, traceback: TracebackType | None) -> None:
    RECORDING.error = error
    RECORDING.save()
    sys.__excepthook__(kind, error, traceback)


os.environ["PYTEST_PLUGINS"] = ",".join(filter(None, [os.environ.get("PYTEST_PLUGINS"), __name__]))
sys.excepthook = on_crash
RECORDING = Recording()
atexit.register(RECORDING.save)
