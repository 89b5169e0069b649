"""An mdBook preprocessor that adds the pages in the index of the decisions to the end of the book.

mdBook renders only the chapters of docs/SUMMARY.md. That file is the users' table of contents, so it lists only that
index, and docs/book.css hides the added pages in the sidebar.

The protocol is described in the chapter "Preprocessors" of mdBook's guide for developers.
"""

import json
import re
import sys
from pathlib import Path
from typing import Any

INDEX_ENTRY = re.compile(r"^- \[(?P<title>.+)\]\((?P<file>[^/)]+\.md)\)$", re.MULTILINE)


def read_decision(docs: Path, title: str, file: str) -> dict[str, Any]:
    path = f"decisions/{file}"
    return {
        "name": title,
        "content": (docs / path).read_text(encoding="utf-8"),
        "number": None,
        "sub_items": [],
        "path": path,
        "source_path": path,
        "parent_names": ["Decisions"],
    }


def main() -> None:
    # mdBook first asks whether its renderer is supported, and exit code 0 means yes.
    if sys.argv[1:2] == ["supports"]:
        return

    context, book = json.load(sys.stdin.buffer)
    docs = Path(context["root"], context["config"]["book"]["src"])
    index = (docs / "decisions/README.md").read_text(encoding="utf-8")

    # mdBook 0.4 calls the items `sections`.
    items = book["items"] if "items" in book else book["sections"]
    for entry in INDEX_ENTRY.finditer(index):
        items.append({"Chapter": read_decision(docs, entry["title"], entry["file"])})
    json.dump(book, sys.stdout)


if __name__ == "__main__":
    main()
