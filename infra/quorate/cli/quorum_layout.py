"""Runs `quorum-layout`: plan a layout of managers and prove a change, before paying for either.

Starts fast: a verb's module, and what it needs, is imported only when the verb is called.
"""

from __future__ import annotations

import gc
import sys
from collections.abc import Sequence

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import NoReturn

PROGRAM = "quorum-layout"
VERBS = {
    "check": "one layout against a goal: what it survives, what takes its quorum",
    "plan": "the best layouts of a number of managers over some zones",
    "frontier": "the layouts that no other beats in cost, tolerance and latency",
    "pool": "how many workers of which size, so that all fits with a zone lost",
    "move": "the safest way from one layout to another, and the check before each step",
    "gate": "may one member leave the swarm now",
    "live": "is the living swarm as good as its plan, and what is next to fatal",
    "completion": "completion of these words for bash, zsh or fish",
}
USAGE = """\
usage: quorum-layout VERB … (quorum-layout VERB --help shows each with worked examples)

{verbs}

exit codes: 0 holds or done; 1 does not hold or refused, the reason on stderr; 2 bad usage;
3 not known, as an engine or a file did not answer; 130 interrupted
"""


def main() -> NoReturn:
    """Runs the command line of this process and exits with its code."""
    if sys.version_info < (3, 11):  # noqa: UP036  the system's own Python may be older
        print(
            f"{PROGRAM}: Python {sys.version.split()[0]} is too old: 3.11 or newer is needed", file=sys.stderr
        )
        sys.exit(3)
    gc.disable()  # the process ends before there is anything worth collecting
    from quorate.cli.command import run_command

    run_command(PROGRAM, run)


def run(words: Sequence[str]) -> int:
    """Carries out one call and returns its exit code."""
    if not words or words[0] in ("-h", "--help", "help"):
        listed = "\n".join(f"  {verb:<12}{about}" for verb, about in VERBS.items())
        print(USAGE.format(verbs=listed), end="", file=sys.stdout if words else sys.stderr)
        return 0 if words else 2
    verb = words[0]
    if verb not in VERBS:
        from quorate.cli.command import nearest
        from quorate.errors import UsageError

        raise UsageError(f"{verb!r} is no verb{nearest(verb, VERBS)}: use one of {', '.join(VERBS)}")
    from importlib import import_module

    code: int = import_module(f"quorate.cli.planner.{verb}").run(words[1:])
    return code
