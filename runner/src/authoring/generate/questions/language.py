"""What a language must provide, and the rules for a good question that all languages share.

To add a language, implement `Language` in a package of its own, and list it in `questions.py` and `questions.rs`.
The instructor app recognises its code blocks in `languages.rs`.
"""

from __future__ import annotations

import re
from collections.abc import Container
from typing import NamedTuple, Protocol

MAX_CODE_LINES = 22
MAX_CODE_LENGTH = 1000
MAX_ANSWER_LINES = 6
MAX_ANSWER_LENGTH = 60


class Skip(Exception):
    """The example makes no good question. The instructor app has a text for each reason."""


class Question(NamedTuple):
    code: str
    """The program, as students see it."""
    output: str
    difficulty: int
    steps: list[str]
    """The feedback's lines, in Markdown."""
    case_sensitive: bool
    effort: int
    """The length of the run, in any unit that is the same for a language's programs."""


class Input(NamedTuple):
    """The place of a literal that a variant may change."""

    start: int
    end: int
    is_index: bool = False


class Language(Protocol):
    def programs(self, example: str) -> list[str]:
        """Returns programs that run alone, best first, or raises `Skip`. They may use what earlier examples define."""

    def ask(self, program: str, taken: Container[str]) -> Question:
        """Runs a program, and makes its question. Raises `Skip` if it is unsuitable, or its `answer_of` is taken."""

    def inputs(self, program: str) -> list[Input]:
        """Returns the literals that a program is given. They are never in a condition or a formula."""


def squeeze(text: str) -> str:
    return re.sub(r"""[\s'"]""", "", text)


def answer_of(output: str) -> str:
    """Outputs that one typed answer could match have the same result."""
    return squeeze(output).lower()


def check_output(output: str, taken: Container[str]) -> None:
    answer = " ".join(output.split())
    if not answer:
        raise Skip("silent")
    if len(answer) > MAX_ANSWER_LENGTH or len(output.strip().splitlines()) > MAX_ANSWER_LINES:
        raise Skip("long")
    # Nobody can work out many digits, or count a long row of one sign.
    if re.search(r"\.\d{5}|\d{8}|(.)\1{7}|`", answer):
        raise Skip("long")
    if not answer.isprintable() or any(ord(letter) > 0x7F and not letter.isalpha() for letter in answer):
        raise Skip("long")
    if answer_of(output) in taken:
        raise Skip("repeats")


def is_copied(output: str, code: str) -> bool:
    return all(squeeze(line) in squeeze(code) for line in output.splitlines())


def has_new_word(output: str, code: str) -> bool:
    return bool(set(re.findall(r"[\w.]*\w", output)) - set(re.findall(r"[\w.]*\w", code)))


def is_numeric(output: str) -> bool:
    return bool(re.fullmatch(r"[-\d.\s]+", output))


def rate(*, has_branch: bool, has_loop: bool, has_call: bool, is_nested: bool, is_long: bool) -> int:
    """Returns a difficulty from 1 to 5."""
    return min(5, 1 + has_branch + 2 * has_loop + has_call + is_nested + is_long)
