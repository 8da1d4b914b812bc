"""The functions that added `cluster` subcommands to an argparse parser before `quorate.cli.group` existed."""

from __future__ import annotations

import argparse
from collections.abc import Callable
from functools import partial
from importlib import import_module
from typing import Any

FindTable = Callable[[argparse.Namespace], Any]
Seconds = Callable[[str], float]


def add_access_verbs(verbs: Any, table_of: FindTable) -> None:
    def handle(name: str, arguments: argparse.Namespace) -> Any:
        return getattr(_module(name), name)(table_of(arguments), arguments)

    for name in ("shell", "docker", "context", "proxy"):
        _add(verbs, name, partial(handle, name))


def add_advise(verbs: Any, table: FindTable, seconds: Seconds) -> None:
    _add(verbs, "advise", partial(_module("advise").advise, find_table=table), seconds)


def add_deploy(verbs: Any, seconds: Seconds) -> None:
    _add(verbs, "deploy", _module("deploy").deploy, seconds)


def add_ingress(verbs: Any, table_of: FindTable) -> None:
    _add(verbs, "ingress", partial(_module("ingress").ingress, find_table=table_of))


def add_scaling(verbs: Any, table: FindTable, seconds: Seconds) -> None:
    _add(verbs, "scaling", partial(_module("scaling").scaling, find_table=table), seconds)


def split_command(words: list[str]) -> Any:
    if words[0] == "docker":
        return _module("docker").split_docker_arguments(words)
    return _module("access").split_arguments(words) if words[0] == "shell" else (words, [])


def _module(name: str) -> Any:
    return import_module(f"quorate.cli.cluster.{name}")


def _add(verbs: Any, name: str, handler: object, seconds: Seconds | None = None) -> None:
    parser = _module(name).parser()
    parser.set_defaults(handler=handler)
    if seconds is not None:
        parser._option_string_actions["--timeout"].type = seconds
    verbs.add_parser(name, help=parser.description)
    verbs.choices[name] = parser
