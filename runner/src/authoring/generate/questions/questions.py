"""Reads a JSON list of examples, and prints a question for each, or the reason why it has none.

The argument names the examples' language. `language.py` says what a language provides. From that, `variants.py` makes
the same question with other inputs, and `feedback.py` explains an answer.
"""

from __future__ import annotations

import json
import sys
import warnings
from collections.abc import Callable

from java import Java
from language import Language, Question, Skip, squeeze
from python import Python
from variants import variants

LANGUAGES: dict[str, Callable[[], Language]] = {"python": Python, "java": Java}


def first_question(language: Language, example: str) -> tuple[str, Question]:
    """Returns the best of an example's programs that makes a question, and that question."""
    skips = []
    for program in language.programs(example):
        try:
            return program, language.ask(program, taken=())
        except Skip as skip:
            skips.append(skip)
    raise skips[0] if skips else Skip("silent")


def to_json(question: Question) -> dict[str, object]:
    return {name: value for name, value in question._asdict().items() if name != "effort"}


def make(language: Language, example: str, outputs: set[str]) -> dict[str, object]:
    program, question = first_question(language, example)

    # Notes often show several ways to one result. A short result may repeat by chance.
    output = squeeze(question.output)
    if len(output) > 5 and output in outputs:
        raise Skip("repeats")
    outputs.add(output)

    return {**to_json(question), "variants": [to_json(it) for it in variants(language, program, question)]}


def main() -> None:
    warnings.simplefilter("ignore")
    language = LANGUAGES[sys.argv[1]]()
    outputs: set[str] = set()
    results = []
    for example in json.load(sys.stdin):
        try:
            results.append(make(language, example, outputs))
        except Skip as skip:
            results.append({"skipped": str(skip)})
        except (SyntaxError, ValueError, RecursionError):
            results.append({"skipped": "fails"})
    json.dump(results, sys.stdout)


if __name__ == "__main__":
    main()
