"""Makes questions from Java examples."""

from __future__ import annotations

import re
import shutil
from collections.abc import Container

from feedback import Event, Kind, Rule, Watch, explain
from language import (
    MAX_CODE_LENGTH,
    MAX_CODE_LINES,
    Input,
    Question,
    Skip,
    check_output,
    has_new_word,
    is_copied,
    is_numeric,
    rate,
)

from .machine import Machine, Node, Run
from .places import (
    ARITHMETIC,
    COMPARISONS,
    LOGIC,
    LOOPS,
    PRINTS,
    STEPS,
    Inputs,
    is_label,
    watched,
)
from .programs import Piece, candidates, parse, shown, without_texts

VARYING = re.compile(r"\b([Rr]andom|shuffle|currentTimeMillis|nanoTime|now|Date|UUID|hashCode|parallel\w*|Thread)\b")
OUTSIDE = re.compile(r"\b([Ss]canner|Files?|Paths?|\w+(Reader|Writer)|Runtime|Locale)\b|System\.(?!out\b|arraycopy)")
UNORDERED = re.compile(r"\b(HashMap|HashSet|Hashtable|Set\.of|Map\.of|toSet|toMap|groupingBy|PriorityQueue)\b")
ITERATES = re.compile(r"\b(keySet|values|entrySet|forEach|iterator|stream|toArray)\b|\bfor\s*\([^;]*:")
BRANCHES = {"IF", "SWITCH", "SWITCH_EXPRESSION", "CONDITIONAL_EXPRESSION", "CATCH"}
CHOOSING_METHODS = {"get", "charAt", "size", "length", "indexOf", "max", "min", "pop", "peek", "poll", "remove"}

INTEGER = r"\(?-?\d+\)?"
RULES = [
    Rule(f"{INTEGER} ?/ ?{INTEGER}", "Dividing two integers drops the fraction"),
    Rule(f"{INTEGER} ?% ?{INTEGER}", "`%` gives the remainder of a division"),
    Rule(r"\(int\) ?\(?-?\d+\.\d+\)?", "A cast to `int` drops the fraction"),
    Rule(r'"[^"]*" ?\+ ?\d+ ?\+ ?\d+', "`+` works from the left, and joins whatever follows a string"),
    Rule(r'\w+\[\d+\]|".*"\.charAt\(\d+\)', "Indexes start at 0"),
    Rule(r'".*"\.substring\(\d+, ?\d+\)', "Indexes start at 0, and `substring` stops before its end index"),
    Rule(r'".*" ?[=!]= ?".*"', "This compares which objects they are, and not their letters"),
    Rule(r"\w+(\+\+|--)", "It gives the value from before the change"),
]


def check_code(code: str) -> None:
    if VARYING.search(without_texts(code)):
        raise Skip("varies")
    if OUTSIDE.search(without_texts(code)):
        raise Skip("outside")

    # Lines with only a brace take no reading. Java counts the places after an emoji differently.
    lines = [line.strip() for line in code.split("\n") if line.strip(" {}")]
    if len(lines) > MAX_CODE_LINES or len("".join(lines)) > MAX_CODE_LENGTH or "```" in code or max(code) > "\uffff":
        raise Skip("long")


def check_objects(code: str, output: str) -> None:
    has_address = re.search(r"@[0-9a-f]{5,}|Lectern", output)
    shows_order = UNORDERED.search(code) and (ITERATES.search(code) or re.search(r"[{\[].*,", output))
    if has_address or shows_order:
        raise Skip("varies")


def is_given_away(code: str, nodes: list[Node], output: str) -> bool:
    """Returns true if copying from the code gives the answer."""
    # No question has an empty answer, so the only text that the code could print is the answer.
    prints = [it for it in nodes if it.called_name() in PRINTS]
    if len(prints) == 1 and [it.text for it in prints[0].children[1:]] == [f'"{output.strip()}"']:
        return True

    # The student must choose among several values.
    choosing = BRANCHES | COMPARISONS | LOGIC | {"ARRAY_ACCESS"}
    if any(it.kind in choosing or it.called_name() in CHOOSING_METHODS for it in nodes):
        return False

    operators = [it for it in nodes if it.kind in ARITHMETIC | STEPS or it.kind.endswith("_ASSIGNMENT")]
    computes = any(not is_label(it) for it in operators)
    if is_copied(output, code):
        return not (computes and is_numeric(output))

    # Literals that are only passed on to be printed.
    return not (computes or has_new_word(output, code) or any(it.kind == "TYPE_CAST" for it in nodes))


def difficulty(nodes: list[Node], ran: Run) -> int:
    """Rates a program from 1 to 5. Methods that nothing calls don't count."""
    called = {it.called_name() for it in nodes if it.called_name()} | {"main", "<init>", "toString"}
    reached = [it for it in nodes if it.method() in called]
    loops = [it for it in reached if it.kind in LOOPS]
    operations = sum(it.kind in ARITHMETIC | COMPARISONS and not is_label(it) for it in reached)

    is_recursive = any(it.children[0].text == it.method() for it in reached if it.kind == "METHOD_INVOCATION")
    return rate(
        has_branch=any(it.kind in BRANCHES for it in reached),
        has_loop=bool(loops),
        has_call=any(it.method() != "main" for it in reached),
        is_nested=is_recursive or any(outer in loops for it in loops for outer in it.ancestors()),
        is_long=operations > 3 or len(ran.events) > 60,
    )


def without_collections(events: list[Event], watches: list[Watch]) -> list[Event]:
    """Java has no literal for a list, so a list can't take the place of an operand."""
    operands = {index for index, watch in enumerate(watches) if watch.kind == Kind.OPERAND}
    return [it for it in events if it.subject not in operands or not it.value.startswith(("[", "{"))]


class Java:
    def __init__(self) -> None:
        self.history: list[Piece] = []
        self.machine = Machine()

    def programs(self, example: str) -> list[str]:
        if not shutil.which("javac") or not shutil.which("java"):
            raise Skip("no_compiler")

        pieces = parse(example)
        programs = list(candidates(pieces, self.history))
        self.history += pieces
        return programs

    def ask(self, program: str, taken: Container[str]) -> Question:
        code = shown(program)
        check_code(code)
        tree = self.machine.parse(program)
        nodes = list(tree.walk())

        # The watched run goes first, because it stops an endless loop quickly.
        with_watches, watches = watched(program, tree)
        traced = self.machine.run(with_watches)
        ran = traced or self.run(program)
        check_objects(code, ran.output)
        check_output(ran.output, taken)
        if is_given_away(code, nodes, ran.output):
            raise Skip("obvious")
        if self.run(program).output != ran.output:
            raise Skip("varies")

        return Question(
            code=code,
            output=ran.output.strip(),
            difficulty=difficulty(nodes, ran),
            steps=explain(program, watches, without_collections(ran.events, watches), RULES),
            case_sensitive=bool(re.search(r"to(Upper|Lower)Case|\(char\)", code)),
            effort=len(ran.events),
        )

    def inputs(self, program: str) -> list[Input]:
        return Inputs(self.machine.parse(program)).all()

    def run(self, program: str) -> Run:
        ran = self.machine.run(program)
        if ran is None:
            raise Skip("not_java")
        return ran
