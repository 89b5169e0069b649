"""Finds the places in a Java program that feedback watches, and those that variants change."""

from __future__ import annotations

from collections.abc import Iterator

from feedback import CAUGHT, Kind, Watch
from language import Input
from variants import is_constant_name

from .machine import Node

ARITHMETIC = {"PLUS", "MINUS", "MULTIPLY", "DIVIDE", "REMAINDER", "AND", "OR", "XOR", "LEFT_SHIFT", "RIGHT_SHIFT"}
COMPARISONS = {"EQUAL_TO", "NOT_EQUAL_TO", "LESS_THAN", "LESS_THAN_EQUAL", "GREATER_THAN", "GREATER_THAN_EQUAL"}
LOGIC = {"CONDITIONAL_AND", "CONDITIONAL_OR", "LOGICAL_COMPLEMENT", "CONDITIONAL_EXPRESSION"}
STEPS = {"POSTFIX_INCREMENT", "POSTFIX_DECREMENT", "PREFIX_INCREMENT", "PREFIX_DECREMENT"}
RESULTS = ARITHMETIC | COMPARISONS | LOGIC | STEPS | {"TYPE_CAST", "ARRAY_ACCESS", "METHOD_INVOCATION"}
LOOPS = {"FOR_LOOP", "ENHANCED_FOR_LOOP", "WHILE_LOOP", "DO_WHILE_LOOP"}
PRINTS = {"print", "println", "printf"}
# Library methods whose arguments are data, and those whose arguments are positions.
DATA_METHODS = {"add", "addFirst", "addLast", "push", "offer", "put", "of", "asList", "max", "min", "abs"}
INDEX_METHODS = {"get", "charAt", "substring"}


def changes_variable(node: Node) -> bool:
    return node.kind.endswith("ASSIGNMENT") or node.kind in STEPS


def is_label(node: Node) -> bool:
    """Returns true for a chain of `+` that has a string in it."""
    return node.kind == "STRING_LITERAL" or (node.kind == "PLUS" and any(map(is_label, node.children)))


def joins_values(node: Node) -> bool:
    """Returns true for `"Sum: " + a + b`, which looks like an addition."""
    links = [node, *node.children[:1]]
    return all(it.kind == "PLUS" and not is_label(it.children[1]) for it in links)


def kind_of(node: Node, variables: set[str]) -> Kind | None:
    parent = node.parent
    is_first = parent.children[:1] == [node]
    is_named = is_first and (changes_variable(parent) or parent.kind == "METHOD_INVOCATION")
    if is_named or parent.kind in ("EXPRESSION_STATEMENT", "CASE", "CONSTANT_CASE_LABEL") or not node.method():
        return None
    # A lambda's types are inferred, and a call around its parts could change them.
    if any(it.kind in ("LAMBDA_EXPRESSION", "MEMBER_REFERENCE") for it in node.ancestors()):
        return None
    if is_label(node) and (parent.kind == "PLUS" or (parent.called_name() in PRINTS and not joins_values(node))):
        return None

    if node.called_name() in ("of", "asList"):
        return None

    is_condition = parent.kind == "PARENTHESIZED" and parent.parent.kind in ("IF", "SWITCH", "WHILE_LOOP")
    if node.kind in RESULTS:
        return Kind.ASSIGNED if parent.kind in ("VARIABLE", "ASSIGNMENT") else Kind.RESULT
    if node.kind in ("IDENTIFIER", "MEMBER_SELECT") and (node.name in variables or node.text.endswith(".length")):
        return Kind.RESULT if is_condition else Kind.OPERAND
    return None


def changed_by(statement: Node, variables: set[str]) -> list[str]:
    """Returns the variables that a statement may have changed. Each of them has a value afterwards."""
    # A constructor's assignments would look like changes of one object.
    if statement.method() == "<init>":
        return []

    nodes = list(statement.walk())
    declared = [statement.name] if statement.initializer() else []
    if any(it.kind in ("LAMBDA_EXPRESSION", "CLASS", "SWITCH_EXPRESSION") for it in nodes):
        return declared
    if not declared and statement.kind != "EXPRESSION_STATEMENT":
        return []

    named = [it for it in nodes if it.name in variables and it.parent.called_name() != it.name]
    changed = [it.name for it in named if it.kind == "IDENTIFIER"] + declared

    expression = statement.children[0]
    if changes_variable(expression):
        target = expression.children[0]
        changed += [target.text] if target.text == f"this.{target.name}" else []
    return list(dict.fromkeys(changed))


def is_bare_body(node: Node) -> bool:
    """Returns true for the single statement of a loop or branch that has no braces."""
    return node.kind == "EXPRESSION_STATEMENT" and node.parent.kind in LOOPS | {"IF"} and node.text.endswith(";")


def set_at_start(body: Node) -> list[str]:
    """Returns the parameters of a method's body, or the variables of a loop's."""
    owner = body.parent
    if owner.kind not in LOOPS and (owner.kind != "METHOD" or owner.name in ("<init>", "main")):
        return []
    declared = [it for it in owner.children if it.kind == "VARIABLE"]
    return [it.name for it in declared if owner.kind != "FOR_LOOP" or it.initializer()]


def record(names: list[str], node: Node) -> str:
    method = "" if node.method() == "main" else node.method()
    return "".join(f'LecternTrace.see("{"" if "." in name else method}:{name}", {name});' for name in names)


def watched(program: str, tree: Node) -> tuple[str, list[Watch]]:
    """Returns the program with its watches built in, and those watches."""
    variables = {it.name for it in tree.walk() if it.kind == "VARIABLE"}
    watches: list[Watch] = []
    before: dict[int, str] = {}
    after: dict[int, str] = {}
    for node in tree.walk():
        if kind := kind_of(node, variables):
            before[node.start] = before.get(node.start, "") + f'LecternTrace.see("{len(watches)}", '
            after[node.end] = ")" + after.get(node.end, "")
            watches.append(Watch(node.start, node.end, kind))
        elif node.kind == "BLOCK" and node.parent.kind == "CATCH":
            exception = f"{node.parent.children[0].name}.getClass().getSimpleName()"
            after[node.start + 1] = f'LecternTrace.see("{CAUGHT}", {exception});'
        elif node.kind == "BLOCK" and node.text.startswith("{"):
            after[node.start + 1] = record(set_at_start(node), node)
        elif is_bare_body(node):
            before[node.start] = "{" + record(set_at_start(node), node)
            after[node.end] = record(changed_by(node, variables), node) + "}" + after.get(node.end, "")
        elif node.parent.kind in ("BLOCK", "CASE") and not program[: node.start].rstrip().endswith("->"):
            # The variables of `int a = 1, b = 2;` start at the same place.
            end = max(it.end for it in node.parent.children if it.start == node.start)
            after[end] = after.get(end, "") + record(changed_by(node, variables), node)

    parts = (after.get(at, "") + before.get(at, "") + letter for at, letter in enumerate(program))
    return "".join(parts), watches


class Inputs:
    """Finds the literals that the statements of `main` give to variables, calls and loops."""

    def __init__(self, tree: Node) -> None:
        nodes = list(tree.walk())
        self.own_methods = {it.name for it in nodes if it.kind in ("METHOD", "CLASS", "RECORD")}
        self.changed = {it.children[0].name for it in nodes if changes_variable(it)}

        methods = [it for it in nodes if it.kind == "METHOD"]
        self.statements = [statement for it in methods if it.name == "main" for statement in it.children[-1].children]
        # If `main` only calls a method without arguments, that method is the example.
        if len(self.statements) == 1:
            called = [it for it in methods if self.statements[0].text == f"{it.name}();"]
            self.statements += [statement for it in called[:1] for statement in it.children[-1].children]

    def all(self) -> list[Input]:
        return [place for statement in self.statements for place in self.in_statement(statement)]

    def in_statement(self, node: Node) -> Iterator[Input]:
        if value := node.initializer():
            if not node.text.startswith("final"):
                yield from self.in_assignment(node.name, value)
        elif node.kind == "EXPRESSION_STATEMENT":
            expression = node.children[0]
            if expression.kind == "ASSIGNMENT":
                yield from self.in_assignment(expression.children[0].name, expression.children[1])
            else:
                yield from self.in_expression(expression)
        elif node.kind == "FOR_LOOP" and (start := node.children[0].initializer()):
            # A loop over all of an array keeps its start.
            condition = node.children[1]
            if start.kind == "INT_LITERAL" and condition.kind in COMPARISONS and is_literal(condition.children[1]):
                yield Input(start.start, start.end, is_index=True)

    def in_assignment(self, name: str, value: Node) -> Iterator[Input]:
        """Leaves out a named constant, and the 1 or the first member that a loop starts from."""
        is_start = name in self.changed and (value.text == "1" or value.text.endswith(("[0]", ".get(0)")))
        if not is_constant_name(name) and not is_start:
            yield from self.in_data(value)

    def in_data(self, node: Node) -> Iterator[Input]:
        if is_literal(node):
            yield Input(node.start, node.end)
        elif node.kind == "NEW_ARRAY" and node.text.endswith("}"):
            for member in node.children:
                yield from self.in_data(member)
        else:
            yield from self.in_expression(node)

    def in_expression(self, node: Node) -> Iterator[Input]:
        if node.kind in ("METHOD_INVOCATION", "NEW_CLASS"):
            yield from self.in_call(node)
        elif node.kind == "ARRAY_ACCESS":
            yield from in_indexes(node.children[1:])
        elif is_label(node):
            for part in node.children:
                yield from self.in_expression(part)

    def in_call(self, node: Node) -> Iterator[Input]:
        name = node.called_name()
        arguments = node.children[1:]
        if name in INDEX_METHODS and name not in self.own_methods:
            yield from in_indexes(arguments)
        elif name in self.own_methods or name in DATA_METHODS:
            # The first of two arguments of `add` or `put` is a position or a key.
            for argument in arguments[-1:] if name in {"add", "put"} - self.own_methods else arguments:
                yield from self.in_data(argument)
        elif name in PRINTS:
            for argument in arguments:
                if is_calculation(argument):
                    yield from (Input(it.start, it.end) for it in argument.walk() if is_literal(it))
                else:
                    yield from self.in_expression(argument)


def in_indexes(nodes: list[Node]) -> list[Input]:
    return [Input(it.start, it.end, is_index=True) for it in nodes if it.kind == "INT_LITERAL"]


def is_literal(node: Node) -> bool:
    return node.kind.endswith("_LITERAL")


def is_calculation(node: Node) -> bool:
    """Returns true for a short calculation without names, such as `7 / 2`. Its operands are all that it is given."""
    parts = [it for it in node.walk() if it.kind != "PARENTHESIZED"]
    is_plain = all(it.kind in ARITHMETIC or it.kind in ("INT_LITERAL", "DOUBLE_LITERAL") for it in parts)
    return is_plain and 1 <= sum(it.kind in ARITHMETIC for it in parts) <= 2
