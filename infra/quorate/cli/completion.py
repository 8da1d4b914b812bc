"""`quorate completion`: print a shell completion script that shtab generates from the parsers."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from importlib import import_module

from quorate.cli.command import Parser, new_parser

SHELLS = ("bash", "zsh", "fish")


def parser(program: str = "quorate") -> Parser:
    examples = f"""\
eval "$({program} completion bash)"    # in ~/.bashrc
eval "$({program} completion zsh)"     # in ~/.zshrc, after compinit
{program} completion fish | source     # in ~/.config/fish/config.fish"""
    parser = new_parser(f"{program} completion", f"Print a shell completion script for {program}.", examples)
    parser.add_argument("shell", choices=SHELLS, metavar="SHELL", help=f"One of {', '.join(SHELLS)}")
    return parser


def run(argv: Sequence[str]) -> int:
    return print_script("quorate.cli.main", parser().parse_args(argv).shell)


def print_script(module: str, shell: str) -> int:
    """Print the completion script for the command that `module` implements."""
    import shtab

    tree = import_module(module).parser()
    _add_hints(tree)
    print(shtab.complete(tree, shell))
    return 0


def _add_hints(parser: argparse.ArgumentParser) -> None:
    """Tell shtab which arguments are paths, and the `suggestions` of those that a type function checks."""
    import shtab

    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for child in action.choices.values():
                _add_hints(child)
        elif hasattr(action, "suggestions"):
            action.choices = action.suggestions
        elif str(action.metavar).endswith(("FILE", "MANIFEST", "DIR")):
            vars(action)["complete"] = shtab.DIRECTORY if action.metavar == "DIR" else shtab.FILE
