# SPDX-License-Identifier: GPL-2.0-or-later
"""pages: what the manual, the notes in man/ and the READMEs beside the code have for a machine to check.
usage: pages.py blocks LANGUAGE FOLDER    writes each block of that language to FOLDER/PAGE-NUMBER
       pages.py links                     prints each link that leads to nothing
       pages.py settings                  prints each NAME of a `NAME=VALUE` in the text
       pages.py named                     prints what the text names of this project, each as "option VERB
                                          --NAME" of relevo's, "target NAME" of make, "suite NAME" or "file PATH"."""
from __future__ import annotations

import re
import sys
from pathlib import Path
from typing import Iterator

ROOT = Path(__file__).resolve().parents[2]
MANUAL = sorted((ROOT / "docs").glob("*.md"))
GUIDES = [ROOT / name / "README.md" for name in ("command", "lib", "tests", "tests/explore", "tests/lab", "tests/soak")]
PAGES = [ROOT / "README.md", *MANUAL, *sorted((ROOT / "man").glob("*.md")), *filter(Path.exists, GUIDES)]


def blocks(language: str, folder: str) -> None:
    for page in PAGES:
        found = re.findall(rf"^```{language}\n(.*?)^```$", page.read_text(), re.M | re.S)
        for number, text in enumerate(found, 1):
            (Path(folder) / f"{page.parent.name if page in GUIDES else page.stem}-{number}").write_text(text)


def anchors(page: Path) -> set[str]:
    """As GitHub makes them of headings."""
    text = page.read_text()
    titles = re.findall(r"^#+ (.*)$", text, re.M)
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in titles}


def dead_links() -> Iterator[str]:
    for page in [*PAGES, ROOT / "CHANGES.md"]:
        for link in re.findall(r"\]\(([^)\s]+)\)", page.read_text()):
            path, _, anchor = link.partition("#")
            target = page.parent / path if path else page
            if not target.exists() or (anchor and anchor not in anchors(target)):
                yield f"{page.name}: {link}"
    listed = PAGES[0].read_text()
    for page in MANUAL:
        if f"](docs/{page.name})" not in listed:
            yield f"README.md does not list {page.name}"


def settings() -> Iterator[str]:
    for page in PAGES:
        text = re.sub(r"^```.*?^```$", "", page.read_text(), flags=re.M | re.S)
        for code in re.findall(r"`([^`]+)`", text):
            yield from re.findall(r"(?:^|\s)([A-Za-z]\w*)=", code)


def named() -> Iterator[str]:
    for page in PAGES:
        text = page.read_text()
        typed = [*re.findall(r"`([^`\n]+)`", text), *"\n".join(re.findall(r"^```\w*\n(.*?)^```$", text, re.M | re.S)).splitlines()]
        for line in typed:
            for verb, rest in re.findall(r"\brelevo ([a-z]+)\b([^|;&]*)", line):
                yield from (f"option {verb} {option}" for option in re.findall(r"(?<!\S)--[a-z-]+", rest))
            yield from (f"target {name}" for name in re.findall(r"^(?:.*&& )?make ([a-z][a-z-]*)\b(?!/)", line))
            yield from (f"file {path}" for path in re.findall(r"(?<![\w.])/usr/(?!share/doc)[\w./-]*(?:relevo|mirror-fence-peer)[\w./-]*", line))
        for names in re.findall(r"\bsuites?\s((?:`[a-z-]+`(?:,\s|\sand\s)?)+)", text):
            yield from (f"suite {name}" for name in re.findall(r"`([^`]+)`", names))


def main(what: str, *words: str) -> None:
    if what == "blocks":
        blocks(*words)
    else:
        print("\n".join(sorted(set({"links": dead_links, "settings": settings, "named": named}[what]()))))


if __name__ == "__main__":
    main(*sys.argv[1:])
