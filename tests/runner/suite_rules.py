# SPDX-License-Identifier: GPL-2.0-or-later
"""suite_rules: finds assertions that cannot fail, and kills that do not wait, in .bats and .bash files.
usage: python3 tests/runner/suite_rules.py FILE...

bats fails a test through `set -e`, which ignores a negated command and every command before a `&&`.
Such a statement counts only where its status is used: in a condition, or as the last of a test or function."""
from __future__ import annotations

import contextlib
import os
import re
import shlex
import sys
from pathlib import Path
from typing import Iterable, Iterator

from bash_syntax import QUOTED_WORD, ParseError, Pipeline, Script, Statement, all_statements, parse
from errexit import CHECKS, Suite, call_words, dropped_statements, expects_status, lost_checks, program

SUFFIXES = (".bats", ".bash")
# Before `&&`, these prepare something and assert nothing.
ACTIONS = ("", "cd", "chmod", "cp", "echo", "head", "ln", "mkdir", "mv", "printf", "rm", "shift", "touch")
# After `&&`, these show that the left side is a condition. "" is an assignment.
CONSEQUENCES = ("", "break", "continue", "exit", "fail", "false", "return", "skip")
KILL = re.compile(r"(?<![\w.-])(pkill|killall)(?![\w.-])")
NO_WAIT = re.compile(r"# no wait: \S")
LOAD = re.compile(r"^\s*(?:load|source|\.) .*?([\w./-]+\.bash)\b", re.M)
RUN_NOT_GREP = re.compile(r"\brun (--\S+ )*! (lab run \S+ )?grep ")
# Where the results of a `run` end: at the next one, or with the function.
END_OF_RESULTS = re.compile(r"^\s*run |^\}", re.M)
RESULTS = re.compile(r"\$\{?#?(status|output|lines|stderr)|\(\(.*\bstatus\b")
Finding = tuple[int, str]  # an offset in the file, and the complaint


def is_check(pipeline: Pipeline) -> bool:
    return pipeline.negated or program(pipeline) in CHECKS


def is_action(pipeline: Pipeline) -> bool:
    return not pipeline.negated and program(pipeline) in ACTIONS


def lost_in_suite(pipelines: list[Pipeline]) -> bool:
    """Any unknown command before `&&` may be a predicate of the suite."""
    if is_check(pipelines[-1]):
        return True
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
            yield statement.offset, "`! COMMAND` cannot fail here (use `run -1 COMMAND`, or add `|| fail`)"
        elif statement.pipelines[-1].operator == "&&" and is_lost(statement.pipelines):
            yield statement.offset, "a failure before `&&` is ignored here (split it, use `if`, or add `|| fail`)"
    for statement in all_statements(script.statements) if not is_quoted else []:
        *checks, last = statement.pipelines
        if (last.operator == "||" and program(last) in ("echo", "printf")
                and checks[-1].operator == "&&" and is_check(checks[-1])):
            yield statement.offset, "`A && B || echo` cannot fail (use `|| fail`, or `if`)"
    for begin, text in script.quoted.items():
        if "! " in text or "&&" in text:
            with contextlib.suppress(ParseError):  # then it is no script
                yield from [(begin + offset, complaint) for offset, complaint in assertion_findings(parse(text), True)]


def printed_findings(script: Script) -> Iterator[Finding]:
    """In a test. A helper may print the result of a check for its caller."""
    for top in script.statements:
        command = top.pipelines[0].commands[0]
        for statement in all_statements(command.bodies[0]) if command.words[:1] == ["@test"] else []:
            first, *rest = statement.pipelines
            if is_check(first) and [(other.operator, program(other)) for other in rest] == [("||", "echo")]:
                yield statement.offset, "`CHECK || echo` cannot fail (use `|| fail`, or `if`)"


def shell_findings(words: list[str]) -> Iterator[str]:
    """For a command with `sh -c SCRIPT` in it."""
    words = re.sub(r"\0-o\0pipefail(?=\0)", "", "\0".join(words)).split("\0")
    for path, options, word in zip(words, words[1:], words[2:]):
        shell = os.path.basename(path)
        if shell not in ("sh", "bash") or not re.fullmatch(r"-[a-z]*c[a-z]*", options):
            continue
        with contextlib.suppress(ParseError, ValueError):  # its quoting is beyond shlex
            text = " ".join(shlex.split(word.replace("\\$", "$")))
            script = parse(text)
            if not QUOTED_WORD.fullmatch(word):  # else it is among the quoted scripts
                yield from (complaint for _, complaint in assertion_findings(script, True))
            dropped = dropped_statements(script.statements, True)
            if "e" not in options and "set -e" not in text and any(map(Suite({}).is_assertion, dropped)):
                yield f"only the last check of this script counts (use `{shell} -ec`, or add `|| exit`)"


def run_findings(words: list[str], is_piped: bool, following_text: str) -> Iterator[str]:
    if RUN_NOT_GREP.search(" ".join(words)):
        yield "`run ! grep` also passes if the file is missing (use `run -1 grep`)"
    if words[:1] != ["run"]:
        return
    name = next((word for word in words[1:] if not word.startswith("-")), "")
    if is_piped:
        yield "the result of `run` is lost in a pipeline (put the pipeline into a function or `sh -c`)"
    elif name == "wait":
        yield "`run wait` is in a subshell, which cannot wait for this shell's child (use `wait PID || status=$?`)"
    elif name in CHECKS and not expects_status(words) and not RESULTS.search(END_OF_RESULTS.split(following_text)[0]):
        yield "nothing reads the result of this `run` (use `run -0` or `run -1`)"


def command_findings(text: str, script: Script) -> Iterator[Finding]:
    for statement in all_statements(sum(script.substitutions, script.statements)):
        for pipeline in statement.pipelines:
            for command in pipeline.commands:
                words, is_piped = call_words(command), command is not pipeline.commands[-1]
                for complaint in (*shell_findings(words), *run_findings(words, is_piped, text[statement.offset + 1:])):
                    yield statement.offset, complaint


def kill_findings(text: str, script: Script) -> Iterator[Finding]:
    """Also in quoted scripts and here-documents. The reason may follow on a continuation line."""
    for kill in KILL.finditer(text):
        begin = text.rfind("\n", 0, kill.start()) + 1
        line = re.split(r"(?<!\\)\n", text[begin:], maxsplit=1)[0]
        in_comment = any(begin <= offset < kill.start() for offset in script.comments)
        if not in_comment and not line.lstrip().startswith(("#", "@test ")) and not NO_WAIT.search(line):
            yield kill.start(), f"{kill[0]} does not wait (use kill_and_wait, or add `# no wait: REASON`)"


def loaded_files(root: Path, name: str, loaders: tuple[str, ...] = ()) -> Iterator[str]:
    """Those that it loads, at any depth, and then the file itself."""
    for path in LOAD.findall((root / name).read_text(errors="replace")):
        beside = os.path.normpath(Path(name).parent / path.lstrip("/"))
        candidates = (beside, f"tests/support/{Path(path).name}")
        loaded = next((other for other in candidates if other != name and (root / other).is_file()), None)
        if loaded and loaded not in loaders:
            yield from loaded_files(root, loaded, (*loaders, name))
    yield name


def complaints(root: Path, files: Iterable[str]) -> Iterator[str]:
    suites = {name: list(loaded_files(root, name)) for name in files}
    texts = {name: (root / name).read_text(errors="replace") for name in set().union(*suites.values())}
    scripts: dict[str, Script] = {}
    found: set[tuple[str, int, str]] = set()
    for name, text in texts.items():
        try:
            script = scripts[name] = parse(text)
        except ParseError as error:
            found.add((name, error.offset, f"cannot be parsed: {error}"))
            continue
        findings = [*assertion_findings(script, False), *printed_findings(script), *command_findings(text, script),
                    *kill_findings(text, script)]
        found.update((name, *finding) for finding in findings)
    reported = {(name, offset) for name, offset, _ in found}
    for names in suites.values():
        for name, offset in lost_checks({name: scripts[name] for name in names if name in scripts}) - reported:
            found.add((name, offset, "`set -e` is off here, because a caller tests the status (add `|| return`)"))
    for name, offset, complaint in sorted(found):
        line = texts[name].count("\n", 0, offset) + 1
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
