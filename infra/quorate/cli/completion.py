"""`quorate completion`: print a shell completion script that shtab generates from the parsers."""

from __future__ import annotations

import argparse
import re
from collections.abc import Sequence
from importlib import import_module

from quorate.cli.command import Parser, new_parser
from quorate.errors import QuorateError

SHELLS = ("bash", "zsh", "fish")
_LIST_SERVICES = "--list-services"
"""The scripts call this option, because service names depend on the working directory."""
_SERVICE_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")


def parser(program: str = "quorate") -> Parser:
    examples = f"""\
eval "$({program} completion bash)"    # in ~/.bashrc
eval "$({program} completion zsh)"     # in ~/.zshrc, after compinit
{program} completion fish | source     # in ~/.config/fish/config.fish"""
    parser = new_parser(f"{program} completion", f"Print a shell completion script for {program}.", examples)
    parser.add_argument("shell", choices=SHELLS, metavar="SHELL", help=f"One of {', '.join(SHELLS)}")
    return parser


def run(argv: Sequence[str]) -> int:
    if list(argv) == [_LIST_SERVICES]:
        for name in _service_names():
            print(name)
        return 0
    return print_script("quorate.cli.main", parser().parse_args(argv).shell)


def print_script(module: str, shell: str) -> int:
    """Print the completion script for the command that `module` implements."""
    import shtab

    tree = import_module(module).parser()
    _add_hints(tree)
    print(shtab.complete(tree, shell))
    return 0


def _add_hints(parser: argparse.ArgumentParser) -> None:
    """Tell shtab the values of each argument: paths, topics, services or its `suggestions`."""
    import shtab

    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for child in action.choices.values():
                _add_hints(child)
        elif hasattr(action, "suggestions"):
            action.choices = action.suggestions
        elif action.metavar == "TOPIC":
            from quorate.cli.manual import topics

            action.choices = list(topics())
        elif action.metavar in ("SERVICE", "SERVICE=N") and "--env" in parser._option_string_actions:
            vars(action)["complete"] = shtab.cmd(f"quorate completion {_LIST_SERVICES}")
        elif str(action.metavar).endswith(("FILE", "MANIFEST", "DIR")):
            vars(action)["complete"] = shtab.DIRECTORY if action.metavar == "DIR" else shtab.FILE


def _service_names() -> list[str]:
    """Return the services in the application's Compose files, or none if those cannot be read."""
    from quorate.app.application import find_application
    from quorate.deploy.read.compose_document import read_document

    try:
        documents = [read_document(str(file)) for file in find_application().files]
        names = {name for document in documents for name in document.section("services")}
    except QuorateError:
        return []
    return sorted(filter(_SERVICE_NAME.fullmatch, names))  # The shell would expand other characters.
