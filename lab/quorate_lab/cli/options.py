"""Arguments that several lab subcommands share."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from pathlib import Path

from quorate.cli.command import Parser, new_parser
from quorate.durations import UNITS
from quorate.errors import UsageError

PROGRAM = "quorate lab"
LONGEST_SECONDS = 36_500 * UNITS["d"]
"""The limit for durations. It is high so that a clock can be set back to 1970."""


def lab_parser(name: str, description: str, examples: str) -> Parser:
    """Return an argument parser for a `quorate lab` subcommand, with the shared --directory option."""
    return add_directory(new_parser(f"{PROGRAM} {name}", description, examples))


def add_directory(parser: Parser) -> Parser:
    parser.add_argument(
        "--directory", type=Path, metavar="DIR", help="State directory (default: .lab in the project)"
    )
    return parser


def add_json(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--json", action="store_true", help="Print JSON")


def add_host(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("host", metavar="HOST", help="Host name, address or instance ID")


def add_config(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--config",
        metavar="KEY=VALUE",
        action="append",
        default=[],
        help="Override a key of Pulumi.lab.yaml for this run (repeatable)",
    )


def overrides(words: Sequence[str]) -> dict[str, str]:
    """Parse the values of --config: `managers=3` -> {"quorate:managers": "3"}."""
    config = {}
    for pair in words:
        key, separator, value = pair.partition("=")
        if not separator or not key:
            raise UsageError(f"invalid --config {pair!r}: expected KEY=VALUE, such as managers=3")
        config[key if ":" in key else f"quorate:{key}"] = value
    return config
