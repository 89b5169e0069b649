"""Records what the student's code does, through `sys.settrace`.

See https://docs.python.org/3/library/sys.html#sys.settrace for the events. The steps have the form of
`lectern_diagnosis::trace::Step`. Long loops and deep calls are only counted, so that a long run still reaches its end.
"""

from __future__ import annotations

import contextlib
import opcode
import signal
import sys
from types import FrameType, TracebackType
from typing import Any, Callable, Dict, NoReturn

from lectern_heap import Difference, Snapshot, abridge, default_arguments
from lectern_source import Source, Sources, Statement
from lectern_values import TooLarge, shorten, show, show_variables

# Beyond these limits, further rounds of a loop and further calls are only counted.
MAX_ROUNDS = 200
MAX_STEPS = 4_000
MAX_DEPTH = 30
# At these limits, the program is stopped.
MAX_LINES = 500_000
MAX_SECONDS = 5

# The cost of all snapshots, under a second. After that, values are only compared by their texts.
MAX_SNAPSHOT_COST = 5_000_000

MAX_VARIABLES = 30
MAX_SHARED_OBJECTS = 2
MAX_OUTPUT_CHARS = 2_000
MAX_ERROR_CHARS = 200
# The flags of a code object, as in `inspect`.
CO_NEWLOCALS, CO_VARARGS, CO_VARKEYWORDS = 2, 4, 8
# The functions through which unittest and doctest start a test, or report a failure.
TEST_STARTS = {"startTest", "__run"}
TEST_REPORTS = TEST_STARTS | {"addFailure", "addError", "report_failure", "report_unexpected_exception"}

Step = Dict[str, Any]


class Snapshots:
    """Takes the snapshots of one run, within its budget."""

    def __init__(self) -> None:
        self.cost = 0

    def take(self, variables: dict[str, Any]) -> Snapshot:
        # An odd object must not raise an error in the student's code.
        with contextlib.suppress(Exception):
            if self.cost < MAX_SNAPSHOT_COST:
                snapshot = Snapshot(variables)
                self.cost += snapshot.cost
                return snapshot
        return Snapshot({})


class Call:
    """A running function or file of the student's."""

    def __init__(self, frame: FrameType, source: Source, depth: int, snapshots: Snapshots) -> None:
        self.frame = frame
        self.source = source
        self.depth = depth
        self.name = "" if frame.f_code.co_name == "<module>" else frame.f_code.co_name
        self.known: dict[str, str] = {}
        self.snapshots = snapshots
        self.snapshot = Snapshot({})
        self.loop_variables: set[str] = set()
        self.statement: Statement | None = None
        self.offset = -1
        # The step of the running statement.
        self.step: Step | None = None
        self.rounds: dict[int, int] = {}
        # The loop whose remaining rounds are only counted.
        self.folded: Statement | None = None

    def new_step(self, line: int, **fields: Any) -> Step:
        return {"file": self.source.index, "line": line, "depth": self.depth, **fields}

    def changes(self, assigned: frozenset[str] = frozenset()) -> Step:
        """Returns a step's fields for what changed since the last call. A function has the globals that it names."""
        variables = dict(self.frame.f_locals)
        if self.name:
            for name in self.frame.f_code.co_names:
                if name in self.frame.f_globals:
                    variables.setdefault(name, self.frame.f_globals[name])

        before = self.known
        self.known = show_variables(variables)
        old_snapshot = self.snapshot
        self.snapshot = self.snapshots.take({name: variables.get(name) for name in self.known})
        difference = self.snapshot.compare(old_snapshot)

        touched = assigned.union(difference.changes)
        values = [(name, text) for name, text in self.known.items() if before.get(name) != text or name in touched]
        del values[MAX_VARIABLES:]
        parts = [part for name, _ in values for part in difference.parts(name)]
        fields = {"values": values, "changes": parts, "shared": self.shared(difference)}
        return {name: value for name, value in fields.items() if value}

    def shared(self, difference: Difference) -> list[list[str]]:
        """Returns the names of each shared object that was changed, or has got another name."""
        groups = []
        for node in difference.mutated[:MAX_VARIABLES]:
            paths = node.paths + self.snapshot.class_paths(node.value)
            if any(node.value is default for default in default_arguments(self.frame)):
                paths.append("the default argument")
            groups.append(paths)
        if self.statement and not self.statement.is_loop:
            groups += [node.paths for node in difference.newly_shared]

        # It is no surprise that a loop's variable is an item of its list.
        groups = [[path for path in paths if path not in self.loop_variables] for paths in groups]
        return [abridge(paths) for paths in groups if len(paths) > 1][:MAX_SHARED_OBJECTS]

    def first_step(self) -> Step:
        code = self.frame.f_code
        values = self.changes().get("values", [])
        count = code.co_argcount + code.co_kwonlyargcount
        count += bool(code.co_flags & CO_VARARGS) + bool(code.co_flags & CO_VARKEYWORDS)
        arguments = ", ".join(f"{name}={text}" for name, text in values if name in code.co_varnames[:count])
        line = self.source.statement(self.frame.f_lineno).line if self.name else 1
        shared = self.class_state()[:MAX_SHARED_OBJECTS]
        return self.new_step(line, kind="call", name=self.name, text=arguments, values=values, shared=shared)

    def class_state(self) -> list[list[str]]:
        """Returns the names of the containers that a method reaches through `self`, but that belong to the class."""
        used = {f"self.{name}" for name in self.frame.f_code.co_names if not name.isupper()}
        nodes = [node for node in self.snapshot.nodes.values() if node.paths[0] in used and node.is_notably_shared()]
        groups = [node.paths[:1] + self.snapshot.class_paths(node.value) for node in nodes]
        return [abridge(paths) for paths in groups if len(paths) > 1]


class Tee:
    """Stands in for `sys.stdout`, and keeps what the running statement prints."""

    def __init__(self, stream: Any, recorder: Recorder) -> None:
        self.stream = stream
        self.recorder = recorder

    def write(self, text: str) -> Any:
        written = self.stream.write(text)
        self.recorder.output += text[: MAX_OUTPUT_CHARS - len(self.recorder.output)]
        return written

    def __getattr__(self, name: str) -> Any:
        return getattr(self.stream, name)


class Recorder:
    """Records one run. `end_early` gets the trace if the run is cut short, and must end the process."""

    def __init__(self, sources: Sources, end_early: Callable[[Step], NoReturn]) -> None:
        self.sources = sources
        self.end_early = end_early
        self.steps: list[Step] = []
        self.calls: list[Call] = []
        self.snapshots = Snapshots()
        self.output = ""
        self.lines = 0
        # The number of lines that ran without a step since the last one.
        self.skipped = 0
        self.error: BaseException | None = None

    def start(self) -> None:
        sys.settrace(self.on_call)

    def pause(self) -> None:
        sys.settrace(None)
        signal.alarm(0)

    def stop(self, *_: Any) -> NoReturn:
        """Ends a run that takes too long."""
        self.end_early(self.finish(None, is_stopped=True))

    def finish(self, error: BaseException | None, is_stopped: bool = False) -> Step:
        """Returns the trace. `error` is the exception that ended the program or the test."""
        self.pause()
        end = "stopped" if is_stopped else "finished"
        try:
            if self.calls:
                self.end_statement(self.calls[-1], None)
            if self.add_crash(error):
                end = "crashed"
        except TooLarge:
            end = "stopped"
        return {"steps": self.steps, "end": end}

    def on_call(self, frame: FrameType, _event: str, _value: Any) -> Any:
        code = frame.f_code
        source = self.sources.find(code.co_filename)
        if source is None:
            if code.co_name in TEST_REPORTS:
                self.on_test_report(frame)
            return None

        # Comprehensions, lambdas and the bodies of classes are parts of a statement.
        is_function = code.co_flags & CO_NEWLOCALS and not code.co_name.startswith("<")
        if not is_function and code.co_name != "<module>":
            return None

        if not self.calls:
            self.enter_student_code()
        elif self.calls[-1].folded or len(self.calls) >= MAX_DEPTH or len(self.steps) >= MAX_STEPS:
            return self.on_event
        elif self.output:
            self.add_result(self.calls[-1], {})

        call = Call(frame, source, len(self.calls) + 1, self.snapshots)
        self.calls.append(call)
        try:
            self.steps.append(call.first_step())
        except TooLarge:
            self.stop()
        return self.on_event

    def on_test_report(self, frame: FrameType) -> None:
        """Keeps only the first failed test or example of unittest and doctest."""
        if self.calls and self.calls[-1].name:
            return
        if frame.f_code.co_name in TEST_STARTS:
            # The files' own steps stay, because they define what all tests use.
            first_call = next((at for at, step in enumerate(self.steps) if step.get("name")), len(self.steps))
            del self.steps[first_call:]
        elif self.steps:
            # One of the arguments may be the result of `sys.exc_info()`.
            parts = [part for value in frame.f_locals.values() if isinstance(value, tuple) for part in value]
            self.end_early(self.finish(next((part for part in parts if isinstance(part, BaseException)), None)))

    def enter_student_code(self) -> None:
        if not signal.getitimer(signal.ITIMER_REAL)[0]:
            signal.signal(signal.SIGALRM, self.stop)
            signal.alarm(MAX_SECONDS)

        # A test fails after its latest call, so the earlier ones make room.
        if len(self.steps) > MAX_STEPS // 2:
            count = sum(step.get("count", 1) for step in self.steps)
            first = self.steps[0]
            self.steps = [{"kind": "fold", "file": first["file"], "line": first["line"], "count": count}]
        sys.stdout = Tee(sys.stdout, self)

    def on_event(self, frame: FrameType, event: str, value: Any) -> Any:
        call = self.calls[-1] if self.calls and self.calls[-1].frame is frame else None
        try:
            if event == "line":
                self.lines += 1
                # Before Python 3.10, `while True` has no events, so its rounds can't be folded.
                if self.lines > MAX_LINES or len(self.steps) > 2 * MAX_STEPS:
                    self.stop()
                if call is None:
                    self.skipped += 1
                else:
                    self.on_line(call)
            elif call and event == "return":
                self.on_return(call, value)
            elif call and event == "exception" and not call.folded:
                self.on_exception(call, value[1], value[2])
        except TooLarge:
            self.stop()
        return self.on_event

    def on_line(self, call: Call) -> None:
        statement = call.source.statement(call.frame.f_lineno)
        previous = call.statement
        has_jumped_back = call.frame.f_lasti <= call.offset
        call.offset = call.frame.f_lasti
        if statement is previous and not (statement.is_loop and has_jumped_back):
            return

        if call.folded and call.step and call.folded.contains(statement.line):
            call.step["rounds"] += statement is call.folded
            call.statement = statement
            self.skipped += 1
            return

        self.end_statement(call, statement.line)
        call.statement = statement
        if statement.is_silent:
            return

        call.step = call.new_step(statement.line)
        self.steps.append(call.step)
        if statement.calculations:
            variables = {**call.frame.f_globals, **call.frame.f_locals}
            results = [(shorten(it.text), it.result(variables)) for it in statement.calculations]
            call.step["parts"] = [(text, show(result)) for text, result in results if result is not None]
        if statement.is_loop:
            call.loop_variables |= statement.targets
            is_next_round = previous is not None and statement.contains(previous.line)
            number = call.rounds[statement.line] = call.rounds.get(statement.line, 0) + 1 if is_next_round else 1
            call.step["round"] = number
            if number > MAX_ROUNDS or (number > 2 and len(self.steps) >= MAX_STEPS):
                call.folded = statement
                call.step.update(kind="fold", rounds=1)

    def end_statement(self, call: Call, next_line: int | None) -> None:
        """Records the effects of the running statement. `next_line` is 0 at a return, and None if it didn't finish."""
        statement = call.statement
        if statement is None:
            return

        if call.folded and call.step:
            # The check that ends a loop starts no round.
            call.step["rounds"] -= statement is call.folded and next_line is not None
            call.step.update(call.changes(), count=self.skipped + 1, output=self.output)
            self.skipped, self.output = 0, ""
        else:
            result: Step = {}
            if statement.body and statement.body.start > statement.line and next_line is not None:
                result["holds"] = next_line in statement.body
            has_assigned = next_line is not None and result.get("holds", True)
            changes = call.changes(statement.targets if has_assigned else frozenset())
            if statement.is_loop and call.step and "holds" in result:
                # The result belongs with the round's number, even if the check called a function.
                call.step["holds"] = result.pop("holds")
            self.add_result(call, {**result, **changes})
        call.step = call.folded = None

    def add_result(self, call: Call, result: Step) -> None:
        """Completes the statement's step. If the statement called a function, it gets a second step after the call."""
        line = call.statement.line if call.statement else 1
        if self.skipped:
            self.steps.append(call.new_step(line, kind="fold", count=self.skipped))
            self.skipped = 0
        if self.output:
            result["output"], self.output = self.output, ""

        if call.step is not None and self.steps and call.step is self.steps[-1]:
            call.step.update(result)
        elif result:
            self.steps.append(call.new_step(line, **result))

    def on_return(self, call: Call, value: Any) -> None:
        # This event also comes when an exception leaves the function.
        instruction = opcode.opname[call.frame.f_code.co_code[call.frame.f_lasti]]
        has_returned = value is not None or instruction.startswith("RETURN")
        step = call.step
        self.end_statement(call, 0 if has_returned else None)

        if has_returned and call.name:
            line = call.statement.line if call.statement else call.frame.f_lineno
            result = call.new_step(line, kind="return", name=call.name, text=show(value))
            self.replace_if_empty(step, result)

        self.calls.pop()
        if not self.calls and isinstance(sys.stdout, Tee):
            sys.stdout = sys.stdout.stream

    def on_exception(self, call: Call, error: BaseException, traceback: TracebackType) -> None:
        if isinstance(error, (StopIteration, GeneratorExit, SystemExit, SyntaxError)) or error is self.error:
            return
        origin = self.origin(traceback)
        if origin and origin.tb_frame is call.frame:
            step, line = call.step, call.source.statement(origin.tb_lineno).line
            self.end_statement(call, None)
            self.replace_if_empty(step, call.new_step(line, kind="error", text=describe_error(error)))
            self.error = error
            # The failed statement assigned nothing and decided nothing.
            call.statement = Statement(line)

    def replace_if_empty(self, step: Step | None, result: Step) -> None:
        """Adds how a statement ended. If the statement's own step says nothing, this takes its place."""
        if self.steps and step is self.steps[-1] and self.steps[-1].keys() == {"file", "line", "depth"}:
            self.steps.pop()
        self.steps.append(result)

    def origin(self, traceback: TracebackType | None) -> TracebackType | None:
        """Returns the innermost of the student's functions or files in a traceback."""
        found = None
        while traceback:
            code = traceback.tb_frame.f_code
            # A recursion can run out of room before its last call has started.
            is_function = code.co_name[0] != "<" and traceback.tb_lineno != code.co_firstlineno
            if self.sources.find(code.co_filename) and (code.co_name == "<module>" or is_function):
                found = traceback
            traceback = traceback.tb_next
        return found

    def add_crash(self, error: BaseException | None) -> bool:
        """Returns true if the error comes from the student's code, and adds its step if that is missing."""
        if error is None:
            return False
        if error is self.error:
            return True

        source = self.sources.find(error.filename or "") if isinstance(error, SyntaxError) else None
        if source and isinstance(error, SyntaxError):
            text = f"{type(error).__name__}: {error.msg}"
            self.steps.append({"kind": "error", "file": source.index, "line": error.lineno or 1, "text": text})
            return True

        origin = self.origin(error.__traceback__)
        source = self.sources.find(origin.tb_frame.f_code.co_filename) if origin else None
        if origin is None or source is None:
            # pytest wraps the error of a failed import.
            return error.__cause__ is not error and self.add_crash(error.__cause__)

        call = Call(origin.tb_frame, source, self.steps[-1].get("depth", 1) if self.steps else 1, self.snapshots)
        line = source.statement(origin.tb_lineno).line
        self.steps.append(call.new_step(line, kind="error", text=describe_error(error), **call.changes()))
        return True


def describe_error(error: BaseException) -> str:
    try:
        message = str(error)
    except Exception:  # noqa: BLE001 (a student's __str__ may raise anything)
        message = ""
    return shorten(f"{type(error).__name__}: {message}" if message else type(error).__name__, MAX_ERROR_CHARS)
