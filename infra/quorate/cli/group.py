"""Register subcommands and dispatch to them.

A command is a module with two functions:

    def parser() -> Parser                 describes the arguments, for --help and shell completion
    def run(argv: Sequence[str]) -> int    parses `argv`, does the work and returns the exit code

To register it, add one `Subcommand` to a `Group`. The module is imported only when it is used. A `Group`
provides the same two functions, so groups nest.
"""

from __future__ import annotations

import sys
from collections.abc import Mapping, Sequence
from importlib import import_module

from quorate.cli.command import Parser, nearest, new_parser
from quorate.errors import EXIT_SUCCESS, EXIT_USAGE, UsageError

COMMON_OPTIONS = ("--cluster", "--region", "--stack", "--directory", "--prefix", "--timeout", "--env")
COMMON_FLAGS = ("--json", "--check", "--verbose", "-v")
"""Options, with and without a value, that may also precede any subcommand that accepts them."""


# These are plain classes because importing dataclasses would slow down the start of `quorum-layout`.
class Subcommand:
    """A subcommand's name, the module that implements it, and its line in the group's help."""

    def __init__(self, name: str, module: str, summary: str, aliases: Sequence[str] = ()) -> None:
        self.name = name
        self.module = module
        self.summary = summary
        self.aliases = aliases


class Group:
    """A command that consists of subcommands, such as `quorate cluster`.

    If `subcommands` is a mapping, its keys are the headings under which the help lists them. `related` names
    a module whose `COMMANDS` are searched for an unknown command. `hints` has advice for particular ones.
    """

    def __init__(
        self,
        program: str,
        description: str,
        subcommands: Sequence[Subcommand] | Mapping[str, Sequence[Subcommand]],
        examples: str,
        notes: str = "",
        *,
        related: str = "",
        hints: Mapping[str, str] | None = None,
    ) -> None:
        self.program = program
        self.description = description
        self._sections: Mapping[str, Sequence[Subcommand]] = {}
        if isinstance(subcommands, Mapping):
            self._sections = subcommands
            subcommands = [subcommand for section in subcommands.values() for subcommand in section]
        self.subcommands = subcommands
        self.examples = examples
        self.notes = notes
        self._related = related
        self._hints = hints or {}

    def run(self, words: Sequence[str]) -> int:
        """Run the subcommand that `words` names and return its exit code."""
        options, rest = split_common_options(words)
        if rest[:1] == ["help"]:
            rest = [*rest[1:], "--help"]
        if not rest:
            self._parser(load=False).print_help(sys.stderr)
            return EXIT_USAGE
        if rest[0] in ("-h", "--help"):
            self._parser(load=False).print_help()
            return EXIT_SUCCESS
        if rest[0] == "--version":
            Parser(prog=self.program).parse_args(rest[:1])
        code: int = import_module(self._find(rest[0]).module).run([*options, *rest[1:]])
        return code

    def parser(self) -> Parser:
        """Return the parser of the whole command tree. This imports every subcommand."""
        return self._parser(load=True)

    def _parser(self, *, load: bool) -> Parser:
        more = f"Run `{self.program} COMMAND --help` for options and more examples."
        parser = new_parser(self.program, self.description, self.examples, f"{self.notes}\n\n{more}".strip())
        children = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)
        for subcommand in self.subcommands:
            children.add_parser(subcommand.name, aliases=subcommand.aliases, help=subcommand.summary)
            if load:
                child = import_module(subcommand.module).parser()
                children.choices.update(dict.fromkeys((subcommand.name, *subcommand.aliases), child))
        if self._sections:
            parser._action_groups.pop()  # argparse has only one list of subcommands.
            lines = [self.description]
            for heading, section in self._sections.items():
                lines += ["", f"{heading}:", *(f"  {entry.name:<12}{entry.summary}" for entry in section)]
            parser.description = "\n".join(lines)
        return parser

    def _find(self, name: str) -> Subcommand:
        for subcommand in self.subcommands:
            if name == subcommand.name or name in subcommand.aliases:
                return subcommand
        names = [subcommand.name for subcommand in self.subcommands]
        if name.startswith("-"):
            hint = nearest(name, (*COMMON_OPTIONS, *COMMON_FLAGS, "--help", "--version"))
            raise UsageError(
                f"unexpected option {name!r:.80}{hint}: put the command first, one of {', '.join(names)}"
            )
        if name in self._hints:
            raise UsageError(f"unknown command {name!r}: {self._hints[name]}")
        meant = self._suggestion(name[:80], names)
        hint = f" (did you mean {meant!r}?)" if meant else ""
        raise UsageError(f"unknown command {name!r:.80}{hint}: use one of {', '.join(names)}")

    def _suggestion(self, name: str, names: Sequence[str]) -> str | None:
        from quorate.cli.similar_commands import is_read_only, similar_command

        if self._related:
            other: Group = import_module(self._related).COMMANDS
            exists = any(name == subcommand.name for subcommand in other.subcommands)
            # `quorate cluster remove` is about the cluster, so it must not lead to `quorate remove`.
            if exists and (other.program.startswith(self.program) or is_read_only(name)):
                return f"{other.program} {name}"
        return similar_command(name, names)


def split_common_options(argv: Sequence[str]) -> tuple[list[str], list[str]]:
    """Split `argv` into the leading common options and the rest, which starts with the subcommand."""
    end = 0
    while end < len(argv):
        if argv[end] in COMMON_OPTIONS:
            end += 2
        elif argv[end] in COMMON_FLAGS or argv[end].partition("=")[0] in COMMON_OPTIONS:
            end += 1
        else:
            break
    return list(argv[:end]), list(argv[end:])
