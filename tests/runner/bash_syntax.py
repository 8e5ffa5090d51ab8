# SPDX-License-Identifier: GPL-2.0-or-later
"""bash_syntax: parses a bash or bats file into statements. Words stay as they are written.
shfmt has such a parser, but Debian 11 lacks it, and it rejects some valid bash."""
from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Iterator

BLANKS = re.compile(r"(?:[ \t]|\\\n)*(?:#.*)?")
TOKEN = re.compile(r";;&?|;&|&&|\|[|&]?|\(\(|[;&()\n]|[^\s;&|()<>]*")
REDIRECTION = re.compile(r"(?:\d*|\{\w+\})(<<<|<<-?|[<>]&|>[>|]|<>|&>>?|[<>](?!\())")
PLAIN = re.compile(r"[^\s;&|()<>'\"`$\\]+")
# What is taken whole: an escaped character, and the quotes in which nothing nests.
OPAQUE = re.compile(r"\\.|`(?:\\.|[^`\\])*`|'[^']*'|\$'(?:\\.|[^'\\])*'", re.S)
QUOTED_WORD = re.compile(r"""'[^']*'|"[^"]*\"""")
FUNCTION_PARENTHESES = re.compile(r"[ \t]*\([ \t]*\)")
COPROCESS_NAME = re.compile(r"[ \t]+\w+(?=[ \t]+[{(])")
CASE_ENDS = (";;", ";&", ";;&")
LIST_ENDS = ("", ")", "}", "then", "elif", "else", "fi", "do", "done", "esac", *CASE_ENDS)


class ParseError(Exception):
    def __init__(self, offset: int, expected: str) -> None:
        super().__init__(f"expected {expected}")
        self.offset = offset


@dataclass
class Command:
    kind: str  # "simple", "function" (also a test), "loop", or the opening token: if case { ( (( [[
    words: list[str] = field(default_factory=list)
    conditions: list[list[Statement]] = field(default_factory=list)
    bodies: list[list[Statement]] = field(default_factory=list)


@dataclass
class Pipeline:
    operator: str  # "&&" or "||" before it; empty for the first of a statement
    negated: bool
    commands: list[Command]


@dataclass
class Statement:
    offset: int
    pipelines: list[Pipeline]
    background: bool


class Parser:
    def __init__(self, text: str) -> None:
        self.text = text
        self.at = 0
        self.here_documents: list[re.Pattern[str]] = []  # the last line of each that begins on the next line
        self.substitutions: list[list[Statement]] = []
        self.comments: set[int] = set()
        self.quoted: dict[int, str] = {}

    def match(self, pattern: re.Pattern[str]) -> str:
        found = pattern.match(self.text, self.at)
        self.at = found.end() if found else self.at
        return found[0] if found else ""

    def peek(self) -> str:
        """The next operator, or the beginning of the next word."""
        _, mark, comment = self.match(BLANKS).partition("#")
        if mark:
            self.comments.add(self.at - len(comment) - 1)
        found = TOKEN.match(self.text, self.at)
        return found and found[0] or self.text[self.at:self.at + 1]

    def accept(self, *tokens: str) -> str:
        token = self.peek()
        if token not in tokens:
            return ""
        self.at += len(token)
        while token == "\n" and self.here_documents:
            end = self.here_documents.pop(0).search(self.text, self.at)
            if not end:
                raise ParseError(self.at, "the end of the here-document")
            self.quoted[self.at] = self.text[self.at:end.start()]
            self.at = end.end()
        return token

    def expect(self, *tokens: str) -> None:
        if not self.accept(*tokens):
            raise ParseError(self.at, " or ".join(tokens))

    def skip_newlines(self) -> None:
        while self.accept("\n"):
            pass

    def skip_to(self, closer: str) -> None:
        while not self.text.startswith(closer, self.at):
            if self.at >= len(self.text):
                raise ParseError(self.at, closer)
            if closer == ")" and self.text[self.at] == "(":
                self.at += 1
                self.skip_to(")")
            elif closer == '"' and self.text.startswith(("'", "$'"), self.at) or not self.skip_quoted():
                self.at += 1
        self.at += 1

    def skip_quoted(self) -> bool:
        """A quotation or an expansion, if one begins here."""
        if self.match(OPAQUE):
            return True
        for opener, length, closer in (('"', 1, '"'), ("${", 2, "}"), ("$((", 2, ")")):
            if self.text.startswith(opener, self.at):
                self.at += length
                self.skip_to(closer)
                return True
        if self.text.startswith("$(", self.at):
            self.substitution()
            return True
        return False

    def substitution(self) -> None:
        self.at += 2
        outer, self.here_documents = self.here_documents, []
        self.substitutions.append(self.statements(")"))
        self.here_documents = outer

    def word(self) -> str:
        self.peek()
        begin = self.at
        while True:
            if self.match(PLAIN) or self.skip_quoted():
                continue
            if self.text.startswith(("<(", ">("), self.at):
                self.substitution()
            elif self.text.startswith("$", self.at):
                self.at += 1
            elif self.at > begin and self.text.startswith("=(", self.at - 1):  # an array
                self.at += 1
                self.skip_words(")")
            elif self.at > begin and self.text.startswith("(", self.at) and self.text[self.at - 1] in "?*+@!":
                self.at += 1
                self.skip_to(")")
            else:
                return self.text[begin:self.at]

    def skip_words(self, *ends: str) -> None:
        """Where operators mean nothing or something else: arrays, patterns, [[ ]]."""
        while not self.accept(*ends):
            if not self.peek():
                raise ParseError(self.at, " or ".join(ends))
            if not self.accept("\n") and not self.word():
                self.at += 1

    def redirection(self) -> bool:
        self.peek()
        operator = self.match(REDIRECTION).lstrip("0123456789")
        target = self.word() if operator else ""
        if operator in ("<<", "<<-"):
            last_line = ("\t*" if operator == "<<-" else "") + re.escape(re.sub(r"['\"\\]", "", target))
            self.here_documents.append(re.compile(rf"(?m)^{last_line}$\n?"))
        return bool(operator)

    def simple_command(self) -> Command:
        words: list[str] = []
        begin = self.at
        while True:
            if self.redirection():
                continue
            word = self.word()
            if not word:
                break
            words.append(word)
            if whole := QUOTED_WORD.fullmatch(word):
                self.quoted[self.at - len(word) + 1] = whole[0][1:-1]
            if self.match(FUNCTION_PARENTHESES) or len(words) == 2 and words[0] in ("@test", "function"):
                self.skip_newlines()
                body = self.command()
                return Command("function", words, bodies=[[Statement(begin, [Pipeline("", False, [body])], False)]])
        if self.at == begin:
            raise ParseError(self.at, "a command")
        return Command("simple", words)

    def branches(self, command: Command) -> None:
        while not command.conditions or self.accept("elif"):
            command.conditions.append(self.statements("then"))
            command.bodies.append(self.statements())
        if self.accept("else"):
            command.bodies.append(self.statements())
        self.expect("fi")

    def cases(self, command: Command) -> None:
        self.skip_words("in")
        self.skip_newlines()
        while not self.accept("esac"):
            self.skip_words(")")
            command.bodies.append(self.statements())
            self.accept(*CASE_ENDS)
            self.skip_newlines()

    def command(self) -> Command:
        if self.accept("coproc"):
            self.match(COPROCESS_NAME)
        opener = self.accept("if", "case", "for", "select", "while", "until", "{", "(", "((", "[[")
        if not opener:
            return self.simple_command()
        command = Command("loop" if opener in ("for", "select", "while", "until") else opener)
        if opener == "if":
            self.branches(command)
        elif opener == "case":
            self.cases(command)
        elif opener in ("{", "("):
            command.bodies.append(self.statements("}" if opener == "{" else ")"))
        elif opener == "((":
            self.at -= 1
            self.skip_to(")")
        elif opener == "[[":
            self.skip_words("]]")
        else:
            if opener in ("while", "until"):
                command.conditions.append(self.statements("do"))
            else:
                self.word()  # the variable, which may be called do
                if not self.accept("do"):
                    self.skip_words(";", "\n")
                    self.skip_words("do")
            command.bodies.append(self.statements("done"))
        while self.redirection():
            pass
        return command

    def pipeline(self, operator: str) -> Pipeline:
        self.skip_newlines()
        self.accept("time")
        pipeline = Pipeline(operator, bool(self.accept("!")), [self.command()])
        while self.accept("|", "|&"):
            self.skip_newlines()
            pipeline.commands.append(self.command())
        return pipeline

    def statements(self, closer: str = "") -> list[Statement]:
        statements = []
        self.skip_newlines()
        while self.peek() not in LIST_ENDS:
            offset, pipelines = self.at, [self.pipeline("")]
            while operator := self.accept("&&", "||"):
                pipelines.append(self.pipeline(operator))
            statements.append(Statement(offset, pipelines, self.accept(";", "&") == "&"))
            self.skip_newlines()
        if closer:
            self.expect(closer)
        return statements


@dataclass
class Script:
    statements: list[Statement]
    substitutions: list[list[Statement]]  # each $(...) and <(...), wherever it is
    comments: set[int]  # where each begins
    quoted: dict[int, str]  # by offset: the text of here-documents and quoted arguments, which may be scripts


def all_statements(statements: list[Statement]) -> Iterator[Statement]:
    """Also the nested ones, but not those of substitutions."""
    for statement in statements:
        yield statement
        for pipeline in statement.pipelines:
            for command in pipeline.commands:
                for inner in (*command.conditions, *command.bodies):
                    yield from all_statements(inner)


def parse(text: str) -> Script:
    parser = Parser(text)
    statements = parser.statements()
    if parser.peek():
        raise ParseError(parser.at, "a command")
    return Script(statements, parser.substitutions, parser.comments, parser.quoted)
