# SPDX-License-Identifier: GPL-2.0-or-later
"""shell_scripts: the command's shell code is in script files, where shellcheck sees it, and not in C strings.
Every function of those scripts is used, and every function that the C code names exists."""
from __future__ import annotations

import re
from pathlib import Path
from typing import Iterator, NamedTuple

from reasons import LITERAL

SCRIPTS = "command/relevo/remote/scripts"
FUNCTION = r"\brelevo_\w+"
# The end of the C code before a format whose first word is a command.
BEFORE_FORMAT = re.compile(r"\b(plan_add_step|shell_command|shell_add)\([^;\"]*$")
COMMENT = r"/\*(?:[^*]|\*(?!/))*\*/|//[^\n]*\n"
# Adjacent literals are one string, also with comments, line continuations or macros between them.
STRING = rf"{LITERAL}(?:(?:\s|\\\n|{COMMENT}|\b[A-Z_]\w*\b)*{LITERAL})*"
TOKEN = re.compile(rf"{COMMENT}|'(?:\\.|[^'\\])+'|(?P<string>{STRING})", re.S)
COMPOUND_COMMAND = re.compile(r"[;\n]\s*(then|do)\s.*[;\n]\s*(fi|done)\b|\bcase \S+ in\s.*\besac\b", re.S)
# Syntax that is usual in shell code, and not in messages, XML or configuration files.
SHELL_SYNTAX = re.compile(r"\$[({]|\"\$[\w@]| (&&|\|\|)\s|>\s?/dev/null|>&2|<<-?'?[A-Z]|;;|^#!/|^set -[eu]|"
                          r" \| (grep|sed|awk|cut|sort|tr|head|tail|xargs|wc) |[;\n]\s*(then|do|fi|done|esac)\s*$", re.M)
SEPARATOR = re.compile(r"; | (?:&&|\|\|) ")


class String(NamedTuple):
    line: int
    text: str  # of all its literals, with \n, \t, \" and \\ decoded
    is_wrapped: bool  # it takes several lines of the source
    is_command: bool  # it is the format of a function that takes a shell command


def strings(source: str) -> Iterator[String]:
    escapes = {"n": "\n", "t": "\t"}
    for token in TOKEN.finditer(source):
        if token["string"]:
            pieces = re.findall(rf"{COMMENT}|({LITERAL})", token[0], re.S)
            text = "".join(piece[1:-1] for piece in pieces)
            statement = source[source.rfind(";", 0, token.start()) + 1:token.start()]
            yield String(source.count("\n", 0, token.start()) + 1,
                         re.sub(r"\\(.)", lambda escape: escapes.get(escape[1], escape[1]), text),
                         "\n" in token[0], bool(BEFORE_FORMAT.search(statement)))


def command_strings(root: Path) -> Iterator[tuple[str, String]]:
    """Each string of the command, with its place as FILE:LINE."""
    for path in sorted((root / "command").rglob("*.[ch]")):
        for string in strings(path.read_text()):
            yield f"{path.relative_to(root)}:{string.line}", string


def is_shell_program(string: String) -> bool:
    """A heuristic. Shell code of several lines is a program. So is a single line that is too long for one
    line of C, if it has a compound command or at least three commands."""
    has_lines = "\n" in string.text.strip()
    if COMPOUND_COMMAND.search(string.text):
        return has_lines or string.is_wrapped
    if not string.is_command and not SHELL_SYNTAX.search(string.text):
        return False
    return has_lines or (string.is_wrapped and len(SEPARATOR.findall(string.text)) >= 2)


def programs_in_strings(root: Path) -> Iterator[str]:
    for place, string in command_strings(root):
        if is_shell_program(string):
            yield f"{place}: a shell program in a C string (move it to {SCRIPTS}): {string.text[:50]!r}"


def function_complaints(root: Path) -> Iterator[str]:
    """A function is used if a C string, a script's top level or another used function names it."""
    homes: dict[str, Path] = {}
    callees: dict[str, list[str]] = {}
    used: list[str] = []
    for path in sorted((root / SCRIPTS).glob("*.sh")):
        script, home = path.read_text(), path.relative_to(root)
        if not script.startswith("#!/bin/sh\n"):
            yield f"{home} does not begin with #!/bin/sh, so shellcheck does not check it"
        code = re.sub(r"(?m)(^|\s)#.*", "", script)
        top_level, *definitions = re.split(rf"(?m)^({FUNCTION}) *\(\)", code)
        used += re.findall(FUNCTION, top_level)
        for name, body in zip(definitions[::2], definitions[1::2]):
            if name in homes:
                yield f"{home}: {name} is also defined in {homes[name]}"
            if not body.startswith((" (\n", " {\n")):
                yield f"{home}: {name} is never sent to a host (write `{name}() (`)"
            homes[name], callees[name] = home, re.findall(FUNCTION, body)
    for place, string in command_strings(root):
        used += re.findall(FUNCTION, string.text)
        first_word = re.match(rf"({FUNCTION})(\s|$)", string.text)
        if string.is_command and first_word and first_word[1] not in homes:
            yield f"{place}: no script defines {first_word[1]}"
    for name in used:
        used += sorted(set(callees.get(name, ())) - set(used))
    for name, home in homes.items():
        if name not in used:
            yield f"{home}: {name} is not used"
