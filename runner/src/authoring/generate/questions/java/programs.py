"""Turns a Java example into short programs that run alone. Nothing here runs the example.

Notes show loose statements and methods, which no compiler accepts. So they are split by their brackets, and then get a
class and a `main` around them.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator
from enum import Enum

MAX_HISTORY = 200
MAX_DEPTH = 10
# Ends the lines that a program needs, but that students aren't shown.
HIDDEN = " //-"
PACKAGES = ("java.util", "java.util.function", "java.util.stream", "java.math")
MAIN = "public static void main(String[] args)"

TEXT = r'"""[\s\S]*?"""|"(?:\\.|[^"\\\n])*"|' r"'(?:\\.|[^'\\\n])+'"
TEXT_OR_COMMENT = re.compile(rf"({TEXT})|[ \t]*//.*|[ \t]*/\*[\s\S]*?(?:\*/|\Z)")
KEYWORDS = r"(?!(?:return|new|else|throw|case|do|instanceof|extends|implements|throws|yield|assert)\b)"
TYPE = rf"\b{KEYWORDS}[\w.]+(?:<[\w\s,.?<>\[\]]*>)?(?:\[\])*"
MODIFIERS = r"(?:@\w+\s+|(?:public|private|protected|static|final|abstract|sealed)\s+)*"
CLASS = re.compile(rf"{MODIFIERS}(?:class|interface|enum|record)\s+(\w+)")
METHOD = re.compile(rf"{MODIFIERS}(?:<[\w\s,]+>\s*)?{TYPE}\s+(\w+)\s*\([^()]*\)[\w\s,]*\{{")
VARIABLE = re.compile(rf"{TYPE}\s+(\w+)\s*(?=[=;,:)\[])")
# Calls that are made for their effect, although they have a value.
PROCEDURE = re.compile(r"\w+\.(add\w*|put|push|offer|set|append)\(")
CONTINUES = re.compile(r"\s*(?:else\b|catch\b|finally\b|[;,.)])")


class Kind(Enum):
    IMPORT = "import"
    CLASS = "class"
    MEMBER = "member"
    STATEMENT = "statement"


class Piece:
    """A top-level part of an example, and the names that it binds and reads."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.code = without_texts(text)
        self.kind, self.name = classify(self.code)

        declared = set(VARIABLE.findall(self.code)) | set(METHOD.findall(self.code))
        self.reads = set(re.findall(r"(?<![\w.])[A-Za-z_]\w*", self.code)) - declared - {self.name}

    def body(self) -> list[Piece]:
        return split(self.text[self.code.index("{") + 1 : -1])

    def changes(self, names: set[str]) -> bool:
        start = re.match(r"(\w+)\s*(?:[.\[]|[-+*/]?=|\+\+|--)", self.code)
        return self.kind == Kind.STATEMENT and start is not None and start[1] in names


def classify(code: str) -> tuple[Kind, str]:
    if re.match(r"(import|package)\s", code):
        return Kind.IMPORT, ""
    if found := CLASS.match(code):
        return Kind.CLASS, found[1]
    if found := METHOD.match(code):
        return Kind.MEMBER, found[1]

    variable = re.match(MODIFIERS + VARIABLE.pattern, code)
    is_field = re.match(r"(public|private|protected|static)\b", code)
    return Kind.MEMBER if is_field else Kind.STATEMENT, variable[1] if variable else ""


def without_comments(code: str) -> str:
    """Comments often state the output."""
    marked = TEXT_OR_COMMENT.sub(lambda found: found[1] or "\0", code)
    lines = [line for line in marked.split("\n") if "\0" not in line or line.replace("\0", "").strip()]
    return "\n".join(line.replace("\0", " ").rstrip() for line in lines)


def without_texts(code: str) -> str:
    """Blanks the inside of each string, and keeps everything else in its place."""
    return re.sub(TEXT, lambda found: '"' + " " * (len(found[0]) - 2) + '"', code)


def split(code: str) -> list[Piece]:
    blanked = without_texts(code)
    pieces = []
    start = depth = 0
    for sign in re.finditer(r"[{}();]", blanked):
        depth += (sign[0] in "{(") - (sign[0] in "})")
        if depth != 0 or sign[0] not in ";}":
            continue

        is_do = sign[0] == "}" and re.match(r"\s*do\b", blanked[start : sign.end()])
        if not is_do and not CONTINUES.match(blanked, sign.end()):
            pieces.append(Piece(dedent(code, start, sign.end())))
            start = sign.end()

    # What is left has a syntax error, which the compiler will find.
    return pieces + [Piece(rest) for rest in [code[start:].strip()] if rest]


def dedent(code: str, start: int, end: int) -> str:
    text = code[start:end].lstrip()
    line = code[code.rfind("\n", 0, end - len(text)) + 1 : end]
    indent = len(line) - len(line.lstrip())
    return re.sub(rf"\n {{0,{indent}}}", "\n", text)


def unwrap(pieces: list[Piece]) -> list[Piece]:
    """Takes the statements out of `main`, and the members out of a class that is only there to hold it."""
    result = []
    for piece in pieces:
        is_whole = piece.code.endswith("}") and "{" in piece.code
        if is_whole and piece.kind == Kind.MEMBER and piece.name == "main":
            result += piece.body()
        elif is_whole and piece.kind == Kind.CLASS and only_holds_main(piece):
            result += unwrap(piece.body())
        else:
            result.append(piece)
    return result


def only_holds_main(piece: Piece) -> bool:
    members = piece.body()
    is_static = all(it.kind == Kind.MEMBER and re.match(r"[\w\s]*\bstatic\b", it.code) for it in members)
    is_named = len(re.findall(rf"\b{piece.name}\b", piece.code)) > 1
    return is_static and not is_named and any(it.name == "main" for it in members)


def indented(code: str) -> str:
    """Indents lines by their braces."""
    lines = []
    depth = 0
    for line in map(str.strip, code.split("\n")):
        lines.append("    " * min(depth - line.startswith("}"), MAX_DEPTH) + line)
        depth += without_texts(line).count("{") - without_texts(line).count("}")
    return "\n".join(lines)


def from_entry(entry: str) -> str:
    """Returns what was typed at one prompt of JShell as Java. An expression's value is printed, as JShell shows it."""
    first, *rest = [line.strip() for line in entry.split("\n")]
    lines = [first]
    while rest and (continued := re.match(r"\.{2,3}>+ ?", rest[0])):
        lines.append(rest.pop(0)[continued.end() :])

    code = indented(without_comments("\n".join(lines))).strip().rstrip(";")
    response = "\n".join(rest)
    if not code or code.startswith("/") or re.search(r"^\|.*(Error|Exception)", response, re.MULTILINE):
        return ""
    if (re.match(r"\$\d+ ==>", response) and not PROCEDURE.match(code)) or code.isidentifier():
        return f"System.out.println({code});"
    if METHOD.match(code) and not re.match(r"[\w\s]*\bstatic\b", code):
        return f"static {code}"
    is_block = code.endswith("}") and not re.match(r"[^({]*=", code)
    return code if is_block else f"{code};"


def parse(example: str) -> list[Piece]:
    """Reads source code or a session of JShell."""
    example = example.replace("\r", "").expandtabs(4)
    entries = re.split(r"^ *jshell>", example, flags=re.MULTILINE)[1:]
    return unwrap(split("\n".join(map(from_entry, entries)) if entries else without_comments(example)))


def with_context(pieces: list[Piece], history: list[Piece]) -> list[Piece]:
    """Puts the latest earlier pieces in front that define what these ones read."""
    recent = history[-MAX_HISTORY:]
    needed = {name for it in pieces for name in it.reads} - {it.name for it in pieces}
    variables = {it.name for it in recent if it.kind == Kind.STATEMENT}
    for earlier in reversed(recent):
        if earlier.kind == Kind.STATEMENT and (earlier.name in needed or earlier.changes(needed & variables)):
            pieces = [earlier, *pieces]
            needed = (needed | earlier.reads) - {it.name for it in pieces}

    # A class or a method may come before or after those that it uses.
    definitions = {it.name: it for it in recent if it.kind in (Kind.CLASS, Kind.MEMBER)}
    while missing := sorted(needed & definitions.keys()):
        pieces = [definitions[missing[0]], *pieces]
        needed = (needed | pieces[0].reads) - {it.name for it in pieces}
    return pieces


def without_unused(pieces: list[Piece]) -> list[Piece]:
    """Drops the methods that nothing calls, and the variables that only get a literal."""
    kept = []
    for piece in pieces:
        is_literal = re.fullmatch(r'[^(=]*=\s*(" *"|[-\w.]+);', piece.code)
        is_idle = (piece.kind == Kind.MEMBER and METHOD.match(piece.code)) or is_literal
        if not (is_idle and piece.name) or any(piece.name in other.reads for other in pieces if other is not piece):
            kept.append(piece)
    return kept


def join(pieces: list[Piece]) -> str:
    classes, members, statements = (
        [it.text for it in pieces if it.kind == kind] for kind in (Kind.CLASS, Kind.MEMBER, Kind.STATEMENT)
    )
    body = "\n".join(statements)
    lines = [" ".join(f"import {it}.*;" for it in PACKAGES) + HIDDEN, *(f"{it}\n" for it in classes)]
    if not statements:
        return "\n".join(lines)

    lines += ["class LecternMain {" + HIDDEN, *(f"{it}\n" for it in members)]
    if classes or members:
        lines += [MAIN + " {", textwrap.indent(body, "    "), "}"]
    else:
        lines += [MAIN + " {" + HIDDEN, body, "}" + HIDDEN]
    return "\n".join([*lines, "}" + HIDDEN])


def shown(program: str) -> str:
    return "\n".join(line for line in program.split("\n") if not line.endswith(HIDDEN)).strip()


def candidates(pieces: list[Piece], history: list[Piece]) -> Iterator[str]:
    """Yields the whole example, then shorter beginnings of it."""
    definitions = [it for it in pieces if it.kind in (Kind.CLASS, Kind.MEMBER)]
    statements = [it for it in pieces if it.kind == Kind.STATEMENT]
    if not statements and any(re.search(r"\bvoid\s+main\b", it.code) for it in definitions):
        yield join(with_context(definitions, history))

    ends = [end for end, it in enumerate(statements[:30], 1) if not it.name and "(" in it.code]
    programs = [join(without_unused(with_context(definitions + statements[:end], history))) for end in ends]
    printing = [program for end, program in zip(ends, programs) if may_print(statements[end - 1], program)]
    yield from reversed(printing[:5] + printing[5:][-1:])


def may_print(statement: Piece, program: str) -> bool:
    own_methods = set(METHOD.findall(without_texts(program)))
    calls_own = bool(own_methods & set(re.findall(r"(\w+)\s*\(", statement.code)))
    return "System.out" in (program if calls_own else statement.code) and statement.code != "System.out.println();"
