"""A pytest plugin that keeps one test. The option `-k` would also select longer names."""

from __future__ import annotations

import os
from typing import Any


def pytest_collection_modifyitems(items: list[Any]) -> None:
    items[:] = [item for item in items if junit_id(item) == os.environ["LECTERN_TEST"]]


def junit_id(item: Any) -> str:
    """Returns the class and the name that a test has in JUnit XML."""
    path, *classes = item.parent.nodeid.split("::")
    return ".".join([os.path.splitext(path)[0].replace("/", "."), *classes, item.name])
