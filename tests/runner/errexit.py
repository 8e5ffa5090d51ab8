# SPDX-License-Identifier: GPL-2.0-or-later
"""errexit: finds the checks of a suite that run where bash ignores `set -e`, and whose failure is therefore lost.

That is so in all that runs, at any depth, as a condition, after `!`, before `&&` or `||`, in `$(...)` or under `run`.
There only the last status counts, and `fail` does not end the function."""
from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Iterator, NamedTuple

from bash_syntax import Command, Pipeline, Script, Statement, all_statements

CHECKS = ("[", "[[", "((", "test", "grep", "pgrep", "pidof", "cmp", "diff")
# These are also used for their output, and then assert nothing.
FILTERS = ("grep", "pgrep", "pidof")
ARGUMENTS = re.compile(r'"\$(@|\{@:\d\})"')


def call_words(command: Command) -> list[str]:
    """Without the assignments before the name."""
    words = list(command.words)
    while words and re.match(r"\w+(\[.*\])?\+?=", words[0]):
        words.pop(0)
    return words


def program(pipeline: Pipeline) -> str:
    """The name of the command that gives the status; empty for an assignment."""
    last = pipeline.commands[-1]
    return last.kind if last.kind != "simple" else "".join(call_words(last)[:1])


def expects_status(words: list[str]) -> bool:
    """Whether this is `run -N` or `run !`."""
    return bool(re.match(r"run (--\S+ )*(-\d+|!) ", " ".join(words)))


def dropped_statements(statements: list[Statement], last_status_used: bool) -> Iterator[Statement]:
    """Without `set -e`: those, at any depth, whose status nothing looks at."""
    for statement, following in zip(statements, [*statements[1:], None]):
        used = last_status_used
        if following:
            words = following.pipelines[0].commands[0].words
            leaves = words[:1] in (["return"], ["exit"])
            used = leaves and (len(words) == 1 or program(statement.pipelines[-1]) == "fail")
            used = used or any("$?" in word for word in words)
        if not used and not statement.background:
            yield statement
        command = statement.pipelines[-1].commands[-1]
        for body in command.bodies if command.kind != "function" else []:
            yield from dropped_statements(body, used and command.kind != "loop")


class Body(NamedTuple):
    file: str
    statements: list[Statement]


@dataclass
class Suite:
    """A file together with those that it loads."""
    functions: dict[str, Body]

    def is_assertion(self, statement: Statement, callers: tuple[str, ...] = ()) -> bool:
        last = statement.pipelines[-1]
        name, words = program(last), call_words(last.commands[-1])
        if name in FILTERS:
            return any(re.fullmatch(r"-[a-zA-Z]*q[a-zA-Z]*", word) for word in words)
        if last.negated or name in (*CHECKS, "fail", "false") or expects_status(words):
            return True
        if name not in self.functions or name in callers:
            return False
        body = self.functions[name].statements
        dropped = list(dropped_statements(body, False))
        return any(self.is_assertion(inner, (*callers, name)) for inner in dropped) or any(
            program(pipeline) == "fail" for inner in all_statements(body) for pipeline in inner.pipelines)

    def called(self, words: list[str], is_tested: bool) -> Iterator[str]:
        """The functions that this call runs without `set -e`, also through one like until_true."""
        name = "".join(words[:1])
        if is_tested and name in self.functions:
            yield name
        passes_on = [True] if name == "run" else []
        if name in self.functions:
            passes_on = [tested for command, tested in commands(self.functions[name].statements, is_tested)
                         if runs_arguments(command)]
        for index, word in enumerate(words[1:] if passes_on else [], 1):
            if word in self.functions or word == "run":
                yield from self.called(words[index:], any(passes_on))
                break

    def tested_bodies(self, file: str, script: Script) -> Iterator[tuple[Body, bool]]:
        """What runs without `set -e` because of this file, and whether its last status counts."""
        pending = [(Body(file, script.statements), False)]
        pending += [(Body(file, inner), True) for inner in script.substitutions]
        yield from ((body, True) for body, is_tested in pending if is_tested)
        seen: set[str] = set()
        while pending:
            body, is_tested = pending.pop()
            for command, tested in commands(body.statements, is_tested):
                if tested and not is_tested and command.kind != "function":
                    yield from ((Body(body.file, inner), command.kind != "loop") for inner in command.bodies)
                for name in set(self.called(call_words(command), tested) if command.kind == "simple" else []) - seen:
                    seen.add(name)
                    pending.append((self.functions[name], True))
                    yield self.functions[name], True


def runs_arguments(command: Command) -> bool:
    words = [word for word in call_words(command) if not re.fullmatch(r"run|!|-\S+", word)]
    return bool(words and ARGUMENTS.fullmatch(words[0]))


def commands(statements: list[Statement], is_tested: bool) -> Iterator[tuple[Command, bool]]:
    """Each, at any depth, and whether its status is tested. That before `|| true` is not wanted at all."""
    for statement in statements:
        last = statement.pipelines[-1]
        for pipeline in statement.pipelines if program(last) not in ("true", ":") else [last]:
            tested = is_tested or pipeline.negated or pipeline is not last
            for command in pipeline.commands:
                yield command, tested or call_words(command)[:1] == ["run"]
                for condition in command.conditions:
                    yield from commands(condition, True)
                for body in command.bodies:
                    yield from commands(body, tested and command.kind != "function")


def lost_checks(scripts: dict[str, Script]) -> set[tuple[str, int]]:
    """File and offset of each. The scripts are those of one suite, in the order in which they are loaded."""
    suite = Suite({command.words[-1]: Body(file, command.bodies[0])
                   for file, script in scripts.items() for command, _ in commands(script.statements, False)
                   if command.kind == "function" and command.words[0] != "@test"})
    return {(body.file, statement.offset)
            for file, script in scripts.items() for body, last_status_used in suite.tested_bodies(file, script)
            for statement in dropped_statements(body.statements, last_status_used) if suite.is_assertion(statement)}
