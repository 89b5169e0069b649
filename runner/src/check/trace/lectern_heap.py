"""Finds the parts of lists, dictionaries and objects that a statement changed, and the objects that are shared.

A snapshot has a shallow copy of each container that a function's variables lead to. Comparing two snapshots goes by
identity, so it never calls the student's own `__eq__`.
"""

from __future__ import annotations

import enum
import operator
import types
from collections import deque
from typing import Any, Mapping, NamedTuple, Sequence

from lectern_values import BRACKETS, DEFINITIONS, attributes, shorten, show

# The limits of one snapshot. Beyond them, only a change in a value's shortened text is noticed.
MAX_COST = 15_000
MAX_DEPTH = 6
# An item costs 1.
CONTAINER_COST = 50
# A variable with more changed parts is shown as a whole.
MAX_CHANGES = 6
MAX_PATHS = 3

SCALARS = frozenset({int, float, bool, str, bytes, complex, range, type(None)})
OPAQUE = (*DEFINITIONS, types.ModuleType, enum.Enum)


class Node(NamedTuple):
    """A container, and what it held."""

    value: Any
    # The variable with the shortest path to it.
    root: str
    # The expressions that refer to it, the shortest first.
    paths: list[str]
    keys: Sequence[Any]
    items: Sequence[Any]
    is_object: bool

    def path_of(self, index: int) -> str:
        key = self.keys[index]
        if self.is_object:
            return f"{self.paths[0]}.{key}"
        return f"{self.paths[0]}[{index if isinstance(self.keys, range) else show(key)}]"

    def is_notably_shared(self) -> bool:
        """Returns false for what can't change, and for a variable that is an item of a list, as after `append`."""
        is_item = len(self.paths) == 2 and self.paths[0] == self.root and self.paths[1].endswith("]")
        return not is_item and not issubclass(type(self.value), (tuple, frozenset))

    def changes_since(self, old: Node) -> list[tuple[str, Any]]:
        """Returns the paths and values of the changed items, or of the container if that is clearer."""
        has_old_keys = isinstance(self.keys, range) or all(map(operator.is_, self.keys, old.keys))
        if has_old_keys and len(self.items) == len(old.items) and all(map(operator.is_, self.items, old.items)):
            return []

        whole = [(self.paths[0], self.value)]
        if not has_old_keys or len(self.items) < len(old.items) or not self.keys:
            return whole

        changed = [at for at, item in enumerate(old.items) if item is not self.items[at]]
        changed = [at for at in changed if not is_equal_scalar(old.items[at], self.items[at])]
        added = range(len(old.items), len(self.items))
        if not changed and not added:
            return []

        # A short list says more than one of its items, except for a cell of a grid.
        prefers_whole = not self.is_object and (bool(added) or self.paths[0] == self.root)
        if len(changed) + len(added) > MAX_CHANGES or (prefers_whole and "…" not in show(self.value)):
            return whole
        return [(self.path_of(at), self.items[at]) for at in [*changed, *added]]


def is_equal_scalar(old: Any, new: Any) -> bool:
    return type(old) is type(new) and type(old) in SCALARS and bool(old == new)


def copy(value: Any, root: str, path: str, room: int) -> Node | None:
    """Copies a container with at most `room` items. Returns None for any other value."""
    kind = type(value)
    base: Any = kind if kind in BRACKETS else next((it for it in (dict, *BRACKETS) if issubclass(kind, it)), None)
    if base is None:
        fields = None if issubclass(kind, OPAQUE) else attributes(value)
        if fields is None or len(fields) > room:
            return None
        return Node(value, root, [path], tuple(fields), tuple(fields.values()), True)

    if base.__len__(value) > room:
        return None
    items = tuple(base.__iter__(value))
    if base is dict:
        return Node(value, root, [path], items, tuple(dict.values(value)), False)
    return Node(value, root, [path], () if base in (set, frozenset) else range(len(items)), items, False)


class Snapshot:
    """The containers that some variables lead to. It keeps them alive, so that their ids are not reused."""

    def __init__(self, variables: Mapping[str, Any]) -> None:
        self.ids = {name: id(value) for name, value in variables.items()}
        self.nodes: dict[int, Node] = {}
        self.cost = 0

        waiting = deque((value, name, name, 1) for name, value in variables.items() if type(value) not in SCALARS)
        while waiting:
            value, root, path, depth = waiting.popleft()
            if id(value) in self.nodes:
                self.nodes[id(value)].paths.append(path)
                continue

            node = copy(value, root, path, MAX_COST - self.cost)
            if node is None:
                continue
            self.nodes[id(value)] = node
            self.cost += len(node.items)
            if node.keys and depth < MAX_DEPTH and not SCALARS.issuperset(map(type, node.items)):
                inner = [at for at, item in enumerate(node.items) if type(item) not in SCALARS]
                # Half of the room is left for their items.
                del inner[(MAX_COST - self.cost) // CONTAINER_COST // 2 :]
                self.cost += CONTAINER_COST * len(inner)
                waiting.extend((node.items[at], root, node.path_of(at), depth + 1) for at in inner)

    def compare(self, old: Snapshot) -> Difference:
        found = Difference({}, [], [])
        for key, node in self.nodes.items():
            before = old.nodes.get(key)
            changes = node.changes_since(before) if before else []
            if changes:
                found.mutated.append(node)
                # A variable that now names another object has changed as a whole.
                is_rebound = old.ids.get(node.root) != self.ids[node.root]
                found.changes.setdefault(node.root, []).extend([(node.root, None)] if is_rebound else changes)
            elif len(node.paths) > (len(before.paths) if before else 1) and node.is_notably_shared():
                found.newly_shared.append(node)
        return found

    def class_paths(self, value: Any) -> list[str]:
        """Returns the class attributes that hold `value`, among the classes of the snapshot's objects."""
        kinds = {kind for node in self.nodes.values() if node.is_object for kind in type(node.value).__mro__}
        return sorted(f"{kind.__name__}.{name}" for kind in kinds for name, it in vars(kind).items() if it is value)


class Difference(NamedTuple):
    # The changed paths and their values, by variable.
    changes: dict[str, list[tuple[str, Any]]]
    mutated: list[Node]
    newly_shared: list[Node]

    def parts(self, name: str) -> list[tuple[str, str]]:
        """Describes all changed parts of a variable. Returns none if it is better shown as a whole."""
        changes = self.changes.get(name, [])
        if len(changes) > MAX_CHANGES or any(path == name for path, _ in changes):
            return []
        return [(shorten(path), show(value)) for path, value in changes]


def abridge(paths: list[str]) -> list[str]:
    if len(paths) > MAX_PATHS:
        paths = [*paths[: MAX_PATHS - 1], f"{len(paths) - MAX_PATHS + 1} more"]
    return [shorten(path) for path in paths]


def default_arguments(frame: types.FrameType) -> list[Any]:
    """Returns the default values of the functions and methods in a frame's file."""
    members = list(frame.f_globals.values())
    members += [it for kind in members if issubclass(type(kind), type) for it in vars(kind).values()]
    functions = [it for it in members if type(it) is types.FunctionType]
    return [value for it in functions for value in (*(it.__defaults__ or ()), *(it.__kwdefaults__ or {}).values())]
