"""Runs files of pytest tests, with limits for each test.

This process imports pytest, but never a test or the student's code. Each file runs in a child process. If a test hangs
or kills it, a new child continues with the next test.

Each line of a file's report is JSON: the collected `cases`, the result of one `case`, or an `error` of the whole file.
The line with the `cases` also has `titles`: the names that the course's plugins gave to some of them.

Arguments: the start of the reports' paths, pytest's configuration file, and the test files.
Input: the names of the instructor's files, one on each line.
"""

# mypy: ignore-missing-imports, allow-untyped-decorators

from __future__ import annotations

import gc
import sys

# Importing pytest leaves little garbage, so collections would only cost time.
gc.disable()

# A submitted json.py or signal.py must not replace the modules below.
sys.path = [folder for folder in sys.path if folder]

import argparse
import contextlib
import functools
import importlib
import inspect
import json
import multiprocessing
import os
import re
import signal
from typing import Any, Generator, Iterator

import pytest

CPU_SECONDS = 10
# A test that waits gets more time, so that a busy machine fails no correct work.
WALL_FACTOR = 3
MAX_OUTPUT = 8000
OUT_OF_MEMORY = "Stopped because it needed too much memory."
SEPARATOR = "\0lectern: next file\0"
# What a new sandbox resets: processes, files in memory, System V objects, and the network. Any packet changes `snmp`.
VOLATILE_FOLDERS = ["/proc", "/dev/shm", "/run"]
VOLATILE_FILES = ["/proc/sysvipc/msg", "/proc/sysvipc/sem", "/proc/sysvipc/shm", "/proc/net/snmp"]
LIBRARY_FRAME = re.compile(r"^(\S*/lib/python\S*|<frozen [^>]*>):\d+: in .*\n(    .*\n)*", re.MULTILINE)
SKIP_DECORATOR = re.compile(r"^\s*@(unittest\.)?skip\b", re.MULTILINE)
INSTRUCTORS_FILES = set(sys.stdin.read().splitlines())


def is_students(item: Any) -> bool:
    """Returns true for a student's own test, which a line such as `from work import *` has brought along."""
    test = getattr(item, "cls", None) or getattr(item, "function", None)
    home = sys.modules.get(getattr(test, "__module__", ""))
    if home is None or home is getattr(item, "module", None):
        return False
    is_defined_there = getattr(home, getattr(test, "__name__", ""), None) is test
    return is_defined_there and os.path.basename(getattr(home, "__file__", None) or "") not in INSTRUCTORS_FILES


def is_switched_off(item: Any) -> bool:
    """Returns true if a test is always skipped. A conditional skip may depend on the student's code."""
    for owner in (getattr(item, "cls", None), getattr(item, "function", None)):
        if owner is not None and getattr(owner, "__unittest_skip__", False):
            with contextlib.suppress(OSError, TypeError):
                decorators = re.split(r"(?m)^\s*(?:class|def|async) ", inspect.getsource(owner))[0]
                if SKIP_DECORATOR.search(decorators):
                    return True
    return bool(item.get_closest_marker("skip"))


def case_id(item: Any) -> str:
    """Returns the id that pytest gave a test, even if a plugin has renamed it since."""
    return str(getattr(item, "lectern_id", item.nodeid))


def describe(report: Any) -> str:
    text: str = LIBRARY_FRAME.sub("", report.longreprtext).replace(os.getcwd() + "/", "")[-MAX_OUTPUT:]
    if report.skipped:
        text = report.longrepr[2]
    return text + (f"\nIt printed:\n{report.capstdout[:MAX_OUTPUT]}" if report.capstdout else "")


class Plugin:
    """Sends pytest's progress to the parent."""

    def __init__(self, pipe: Any, done: set[str]) -> None:
        self.pipe = pipe
        self.done = done
        self.problems: list[str] = []

    def start(self, case: str | None, seconds: float) -> None:
        self.pipe.send({"start": case, "seconds": seconds})
        signal.setitimer(signal.ITIMER_PROF, seconds)

    def pytest_configure(self, config: Any) -> None:
        config.addinivalue_line("markers", "timeout(seconds): the test's processor time")

    def pytest_collectreport(self, report: Any) -> None:
        if not report.passed:
            self.pipe.send({"error": describe(report)})

    @pytest.hookimpl(hookwrapper=True)
    def pytest_itemcollected(self, item: Any) -> Generator[None, Any, None]:
        # A conftest.py may rename tests after their docstrings. Such names needn't be unique, and are unknown if the
        # file fails to load.
        item.lectern_id = item.nodeid
        yield

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items: Any) -> None:
        wanted = [item for item in items if not is_switched_off(item) and not is_students(item)]
        if not self.done:
            titles = {case_id(item): item.nodeid for item in wanted if item.nodeid != case_id(item)}
            self.pipe.send({"cases": [case_id(item) for item in wanted], "titles": titles})
        items[:] = [item for item in wanted if case_id(item) not in self.done]

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_protocol(self, item: Any) -> Generator[None, Any, None]:
        mark = item.get_closest_marker("timeout")
        seconds = mark and (mark.args[0] if mark.args else mark.kwargs.get("timeout"))
        self.problems = []
        self.start(case_id(item), float(seconds or CPU_SECONDS))
        outcome = yield
        if outcome.excinfo:
            self.problems.append("The test was interrupted.")
        if self.problems and item.nodeid != case_id(item):
            self.problems.insert(0, item.nodeid)
        self.pipe.send({"case": case_id(item), "passed": not self.problems, "output": "\n".join(self.problems)})
        self.start(None, CPU_SECONDS)

    def pytest_runtest_logreport(self, report: Any) -> None:
        if not report.passed and not hasattr(report, "wasxfail"):
            self.problems.append(describe(report))


def run_pytest(pipe: Any, done: set[str]) -> None:
    os.setpgid(0, 0)
    sys.path[:0] = [os.getcwd(), os.path.abspath("src")]
    plugin = Plugin(pipe, done)
    plugin.start(None, CPU_SECONDS * WALL_FACTOR)
    options = ["-qq", "--no-summary", "--tb=short", "--maxfail=0", "--rootdir=."]
    code = pytest.main(options + sys.argv[2:], plugins=[plugin])
    sys.stdout.flush()
    pipe.send({"end": True})
    os._exit(code)


def explain(code: int | None, seconds: float) -> str:
    if code is None:
        return f"Stopped after {seconds * WALL_FACTOR:g} s."
    if code == -signal.SIGPROF:
        return f"Stopped after {seconds:g} s of processor time."
    if code == -signal.SIGKILL:
        return OUT_OF_MEMORY
    return f"The program crashed (signal {-code})." if code < 0 else f"The program ended with exit code {code}."


def supervise(done: set[str]) -> Iterator[dict[str, Any]]:
    """Runs the tests that are not done, and yields the lines of the report."""
    context = multiprocessing.get_context("fork")
    reader, writer = context.Pipe(duplex=False)
    child = context.Process(target=run_pytest, args=(writer, done))
    child.start()
    writer.close()
    assert child.pid
    case, seconds = None, CPU_SECONDS
    event: dict[str, Any] = {}
    try:
        while "end" not in event and reader.poll(seconds * WALL_FACTOR):
            event = reader.recv()
            if "start" in event:
                case, seconds = event["start"], event["seconds"]
            elif "end" not in event:
                yield event
    except EOFError:
        child.join(seconds)
    reason = explain(child.exitcode, seconds)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(child.pid, signal.SIGKILL)
    child.join(seconds)
    if "end" not in event:
        yield {"case": case, "passed": False, "output": reason} if case else {"error": reason}


def run_file() -> bool:
    """Runs the file that `sys.argv` names, and writes its report. Returns true if it stayed within the memory limit."""
    fits = True
    cases: set[str] = set()
    done: set[str] = set()
    with open(sys.argv[1], "w", encoding="utf-8", errors="replace") as report:
        while True:
            before = len(done)
            for event in supervise(done):
                cases.update(event.get("cases", []))
                fits = fits and OUT_OF_MEMORY not in event.values()
                if "case" in event:
                    done.add(event["case"])
                print(json.dumps(event, ensure_ascii=False), file=report, flush=True)
            if len(done) == before or len(done) >= len(cases):
                return fits


def volatile_state() -> list[str]:
    """Describes what a test could leave behind in the sandbox, apart from files on disk."""
    state = []
    for folder in VOLATILE_FOLDERS:
        with contextlib.suppress(OSError):
            state += sorted(os.listdir(folder))
    for path in VOLATILE_FILES:
        with contextlib.suppress(OSError), open(path, encoding="utf-8") as file:
            state.append(file.read())
    return state


def preload() -> None:
    """Imports pytest's own plugins once for all children. If their list has moved, each child imports them."""
    with contextlib.suppress(ImportError, AttributeError):
        for name in importlib.import_module("_pytest.config").default_plugins:
            importlib.import_module(f"_pytest.{name}")
        # A child's garbage collector would otherwise visit these objects, which copies their memory.
        gc.freeze()
    gc.enable()

    # pytest builds its parser of options six times, and argparse looks on disk for each heading's translation.
    with contextlib.suppress(KeyError):
        vars(argparse)["_"] = functools.lru_cache(None)(vars(argparse)["_"])


def main() -> None:
    prefix, settings, *paths = sys.argv[1:]
    preload()
    fresh = volatile_state()

    for index, path in enumerate(paths):
        if index > 0:
            print(SEPARATOR, end="", flush=True)
        sys.argv[1:] = [f"{prefix}-{index}.jsonl", path, "-c", settings, "--confcutdir=."]
        # The runner notes the memory limit for a whole sandbox, so it would blame a later file too.
        if not run_file() or volatile_state() != fresh:
            return  # The remaining files get a new sandbox.


main()
# Everything is written, so skip the time that Python takes to unload pytest.
os._exit(0)
