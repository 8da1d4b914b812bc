"""`quorate lab`: delegate to the lab, whose dependencies are an optional extra."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module

from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.errors import Failed
from quorate.project.lab_install import INSTALL, SOURCE, missing_module

MODULE = "quorate_lab.cli.__main__"


def parser() -> Parser:
    if missing_module():
        description = "Run a cluster on this machine. Requires the `lab` extra, which is not installed."
        return new_parser("quorate lab", description, f"{INSTALL}\nquorate lab up", f"{SOURCE}.")
    lab: Parser = import_module(MODULE).build_parser()
    return lab


def run(argv: Sequence[str]) -> int:
    if missing := missing_module():
        parser().parse_args([argument for argument in argv if argument in ("-h", "--help", "--version")])
        raise Failed(
            f"the `lab` extra is not installed ({missing} is missing). Run `{INSTALL}`, where {SOURCE}"
        )
    with on_interrupt("Completed steps are kept. Run the command again to continue"):
        code: int = import_module(MODULE).run(argv)
    return code
