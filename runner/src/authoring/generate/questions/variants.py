"""Changes a program's inputs and runs it again, to get the same question with another answer."""

from __future__ import annotations

import random
import re
from typing import NamedTuple

from language import Input, Language, Question, Skip, answer_of

MAX_VARIANTS = 3
MAX_ATTEMPTS = 12
MAX_CHANGES = 2
# More words than this are a table, such as that of the weekdays, which another word would spoil.
MAX_WORDS = 2

NUMBER = re.compile(r"(-?)(0|[1-9]\d{0,5})(\.\d{1,2})?")
WORD = re.compile(r"""(['"])([A-Z]?[a-z]{2,})\1""")
TEXT = re.compile(r""""(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'""")
THRESHOLD = re.compile(r"(?:[<>]=?|[=!]=) *(\d{1,6})\b")

OPPOSITES = {"True": "False", "False": "True", "true": "false", "false": "true"}
WORDS = ["papaya", "coconut", "cherry", "pepper", "tomato", "apple", "melon", "kiwi", "pineapple", "carrot"]
NAMES = ["Anna", "Grace", "Omar", "Barbara", "Mei", "Dennis", "Isabella", "Ravi"]
NUMBER_NAMES = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]
# Factors between units, and constants of nature.
CONSTANTS = {"24", "60", "365", "1000", "1024", "3600", "1.6", "1.61", "1.8", "2.54", "2.72", "3.14", "9.8", "9.81"}
# What an answer shows when an input has missed the example's point.
SIGNS_OF_MISFIT = ["-", "[]", "()", "{}", "None", "null", "NaN", "Infinity"]


class Literal(NamedTuple):
    """Equal literals change together, so that a program still finds in a list what it put there."""

    text: str
    is_index: bool


def is_constant_name(name: str) -> bool:
    words = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name).lower().split("_")
    return (name.isupper() and len(name) > 1) or bool({"pi", "per", "factor", "gravity", "base"} & set(words))


def other_numbers(literal: Literal, program: str) -> list[int]:
    """Returns other values for a number's whole part. They are near it, or near a number in a condition."""
    value = abs(int(float(literal.text)))
    if literal.is_index:
        return [it for it in range(value - 2, value + 3) if it > 0]
    # Zero is a start or a special case, and a number below 1 is a rate.
    if value == 0:
        return []

    if value < 10:
        near = list(range(max(2, value - 3), min(9, value + 4) + 1))
    else:
        # A smaller number stays in its range, such as that of months or percentages.
        step = 10 ** (len(str(value)) - 2) if value % 100 == 0 else 1
        near = [value - step * it for it in range(1, 7)]
    thresholds = [int(it) + offset for it in THRESHOLD.findall(program) for offset in (-1, 0, 1)]
    return near + [it for it in thresholds if 1 < it <= 10 * value]


def is_mentioned(number: str, program: str) -> bool:
    """Returns true if a text or a name states the number, and would be wrong with another."""
    if any(re.search(rf"(?<![\d.]){re.escape(number)}(?!\d)", text) for text in TEXT.findall(program)):
        return True
    words = {it.lower() for it in re.findall(r"[A-Z]?[a-z]+", program)}
    return number.isdigit() and int(number) < len(NUMBER_NAMES) and NUMBER_NAMES[int(number)] in words


def replacements(literal: Literal, count: int, program: str) -> list[str]:
    """Returns what may replace a literal that is an input in `count` places."""
    if literal.text in OPPOSITES:
        return [OPPOSITES[literal.text]]

    if number := NUMBER.fullmatch(literal.text):
        sign, whole, fraction = number.groups("")
        if whole + fraction in CONSTANTS or is_mentioned(whole + fraction, program):
            return []
        return [f"{sign}{it}{fraction}" for it in other_numbers(literal, program)]

    word = WORD.fullmatch(literal.text)
    # A word that also stands elsewhere is a key, or part of a condition.
    if word is None or program.lower().count(word[2].lower()) > count:
        return []
    return [f"{word[1]}{it}{word[1]}" for it in (WORDS if word[2].islower() else NAMES)]


def choose(options: dict[Literal, list[str]], with_words: bool, chance: random.Random) -> dict[Literal, str]:
    """Picks new values for a few literals. Inputs that differed still do."""
    numbers = [it for it in options if not WORD.fullmatch(it.text)]
    literals = list(options) if with_words or not numbers else numbers

    used = set(options)
    changes = {}
    for literal in chance.sample(literals, min(len(literals), MAX_CHANGES)):
        free = [it for it in options[literal] if Literal(it, literal.is_index) not in used or it in OPPOSITES]
        if free:
            changes[literal] = chance.choice(free)
            used.add(Literal(changes[literal], literal.is_index))
    return changes


def literal_at(place: Input, program: str) -> Literal:
    return Literal(program[place.start : place.end], place.is_index)


def rewrite(program: str, inputs: list[Input], changes: dict[Literal, str]) -> str:
    for place in sorted(inputs, reverse=True):
        literal = literal_at(place, program)
        program = program[: place.start] + changes.get(literal, literal.text) + program[place.end :]
    return program


def largest_number(output: str) -> int:
    return max(map(int, re.findall(r"(?<![\d.])\d+", output)), default=0)


def most_decimals(output: str) -> int:
    return max(map(len, re.findall(r"\d\.(\d+)", output)), default=0)


def is_comparable(variant: Question, original: Question) -> bool:
    """Returns true if a variant takes about the same work as its original."""
    return (
        original.effort <= 2 * variant.effort
        and variant.effort <= 2 * original.effort + 2
        and largest_number(variant.output) <= max(100, 4 * largest_number(original.output))
        and most_decimals(variant.output) <= max(1, most_decimals(original.output))
        and all(sign in original.output for sign in SIGNS_OF_MISFIT if sign in variant.output)
    )


def only_swaps_words(variant: Question, original: Question, changes: dict[Literal, str]) -> bool:
    output = original.output
    for literal, text in changes.items():
        if WORD.fullmatch(text):
            output = output.replace(literal.text[1:-1], text[1:-1])
    return output == variant.output


def variants(language: Language, program: str, original: Question) -> list[Question]:
    """Returns variants whose answers differ from each other and from the original's. A program always gets the same."""
    inputs = language.inputs(program)
    literals = [literal_at(place, program) for place in inputs]
    options = {it: replacements(it, literals.count(it), program) for it in literals}
    words = [it for it in options if WORD.fullmatch(it.text)]
    if len(words) > MAX_WORDS:
        options.update({it: [] for it in words})
    options = {literal: texts for literal, texts in options.items() if texts}

    chance = random.Random(original.code)
    tried = {program}
    taken = {answer_of(original.output)}
    found: list[Question] = []
    for attempt in range(MAX_ATTEMPTS):
        changes = choose(options, attempt >= MAX_ATTEMPTS // 2, chance)
        changed = rewrite(program, inputs, changes)
        if changed in tried:
            continue
        tried.add(changed)

        try:
            variant = language.ask(changed, taken)
        except Skip:
            continue
        if is_comparable(variant, original) and not only_swaps_words(variant, original, changes):
            taken.add(answer_of(variant.output))
            found.append(variant)
        if len(found) == MAX_VARIANTS:
            break
    return found
