# SPDX-License-Identifier: GPL-2.0-or-later
"""suite_rules: finds assertions that cannot fail, and kills that do not wait, in .bats and .bash files.
usage: python3 tests/runner/suite_rules.py FILE...

bats fails a test through `set -e`, which ignores a negated command and every command before a `&&`.
Such a statement counts only where its status is used: in a condition, or as the last of a test or function."""
from __future__ import annotations

import contextlib
import re
import sys
from pathlib import Path
from typing import Iterable, Iterator

from bash_syntax import ParseError, Pipeline, Script, Statement, parse

SUFFIXES = (".bats", ".bash")
CHECKS = ("[", "[[", "((", "test", "grep", "pgrep", "pidof", "cmp", "diff")
# Before `&&`, these prepare something and assert nothing.
ACTIONS = ("", "cd", "chmod", "cp", "echo", "head", "ln", "mkdir", "mv", "printf", "rm", "shift", "touch")
# After `&&`, these show that the left side is a condition. "" is an assignment.
CONSEQUENCES = ("", "break", "continue", "exit", "fail", "false", "return", "skip")
KILL = re.compile(r"(?<![\w.-])(pkill|killall)(?![\w.-])")
NO_WAIT = re.compile(r"# no wait: \S")
Finding = tuple[int, str]  # an offset in the file, and the complaint


def program(pipeline: Pipeline) -> str:
    """The name of the command that gives the status; empty for an assignment."""
    last = pipeline.commands[-1]
    words = [word for word in last.words if not re.match(r"\w+\+?=", word)]
    return last.kind if last.kind != "simple" else "".join(words[:1])


def is_check(pipeline: Pipeline) -> bool:
    return pipeline.negated or program(pipeline) in CHECKS


def is_action(pipeline: Pipeline) -> bool:
    return not pipeline.negated and program(pipeline) in ACTIONS


def lost_in_suite(pipelines: list[Pipeline]) -> bool:
    """Any unknown command before `&&` may be a predicate of the suite."""
    return program(pipelines[-1]) not in CONSEQUENCES and not all(map(is_action, pipelines[:-1]))


def lost_in_quoted_script(pipelines: list[Pipeline]) -> bool:
    """It may run without `set -e`, and then `CHECK && ACTION` is an ordinary condition."""
    return is_check(pipelines[-1])


def unused_statements(statements: list[Statement], last_status_used: bool) -> Iterator[Statement]:
    """Those, at any depth, whose status matters only through `set -e`."""
    for statement in statements:
        used = last_status_used and statement is statements[-1]
        if not used and not statement.background:
            yield statement
        for pipeline in statement.pipelines:
            tested = pipeline is not statement.pipelines[-1] or pipeline.negated or len(pipeline.commands) > 1
            for command in pipeline.commands:
                # A loop drops the status of all passes but the last. A function or subshell fails by itself.
                passed_on = command.kind in ("function", "(") or (used or tested) and command.kind != "loop"
                for condition in command.conditions:
                    yield from unused_statements(condition, True)
                for body in command.bodies:
                    yield from unused_statements(body, passed_on)


def assertion_findings(script: Script, is_quoted: bool) -> Iterator[Finding]:
    is_lost = lost_in_quoted_script if is_quoted else lost_in_suite
    unused = list(unused_statements(script.statements, is_quoted))
    for substitution in script.substitutions:
        unused += unused_statements(substitution, True)
    for statement in unused:
        if statement.pipelines[-1].negated:
            yield statement.offset, "`! COMMAND` cannot fail here (use `run ! COMMAND`, or add `|| fail`)"
        elif statement.pipelines[-1].operator == "&&" and is_lost(statement.pipelines):
            yield statement.offset, "a failure before `&&` is ignored here (split it, use `if`, or add `|| fail`)"
    for begin, text in script.quoted.items():
        if "! " in text or "&&" in text:
            with contextlib.suppress(ParseError):  # then it is no script
                yield from [(begin + offset, complaint) for offset, complaint in assertion_findings(parse(text), True)]


def kill_findings(text: str, script: Script) -> Iterator[Finding]:
    """Also in quoted scripts and here-documents. The reason may follow on a continuation line."""
    for kill in KILL.finditer(text):
        begin = text.rfind("\n", 0, kill.start()) + 1
        line = re.split(r"(?<!\\)\n", text[begin:], maxsplit=1)[0]
        in_comment = any(begin <= offset < kill.start() for offset in script.comments)
        if not in_comment and not line.lstrip().startswith(("#", "@test ")) and not NO_WAIT.search(line):
            yield kill.start(), f"{kill[0]} does not wait (use kill_and_wait, or add `# no wait: REASON`)"


def findings(text: str) -> list[Finding]:
    try:
        script = parse(text)
    except ParseError as error:
        return [(error.offset, f"cannot be parsed: {error}")]
    return sorted([*assertion_findings(script, False), *kill_findings(text, script)])


def complaints(root: Path, files: Iterable[str]) -> Iterator[str]:
    for name in files:
        text = (root / name).read_text()
        for offset, complaint in findings(text):
            line = text.count("\n", 0, offset) + 1
            yield f"{name}:{line}: {complaint}"


def main(files: list[str]) -> int:
    if not files:
        print("usage: python3 tests/runner/suite_rules.py FILE...", file=sys.stderr)
        return 2
    found = list(complaints(Path(), files))
    for complaint in found:
        print(complaint)
    return int(bool(found))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
