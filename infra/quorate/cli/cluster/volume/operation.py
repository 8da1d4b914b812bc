"""What the volume commands share: their options, and the sequence of preview, confirmation and progress."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import Parser, on_interrupt, printable
from quorate.cli.confirmation import is_confirmed
from quorate.cli.json_output import print_json
from quorate.cli.options import duration, invalid_value
from quorate.contract.volume_options import VOLUME_NAME
from quorate.contract.volume_requests import VolumeOperation, VolumeRequest
from quorate.errors import EXIT_SUCCESS, Failed, Unknown
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.cluster.volumes.client import VolumeClient

PROGRAM = f"{common.PROGRAM} volume"
TIMEOUT_SECONDS = 12 * 3600.0  # a first snapshot can take hours


def new_parser(
    name: str,
    handler: Callable[[argparse.Namespace], int],
    description: str,
    examples: str,
    *,
    confirms: bool = True,
) -> Parser:
    """Return the parser of a subcommand that changes something."""
    parser = common.new_parser(f"volume {name}", handler, description, examples)
    common.add_check(parser)
    if confirms:
        parser.add_argument("--yes", action="store_true", help="Do not ask for confirmation")
    else:
        parser.set_defaults(yes=True)
    parser.add_argument(
        "--timeout",
        type=duration(),
        default=TIMEOUT_SECONDS,
        metavar="DURATION",
        help="How long to wait. The operation continues afterwards (default: 12h)",
    )
    return parser


def add_name(parser: Parser, **settings: Any) -> None:
    parser.add_argument(
        "name", type=volume_name, metavar="NAME", help="Volume name, such as shop_db", **settings
    )


def volume_name(text: str) -> str:
    if not VOLUME_NAME.fullmatch(text):
        raise invalid_value(text, "expected 2 to 255 letters, digits, hyphens, underscores or periods")
    return text


def identifier(text: str) -> str:
    """Accept the name or ID of a zone, snapshot, node or cluster. An empty one would select the default."""
    if not VOLUME_NAME.fullmatch(text):
        raise invalid_value(text, "expected a name or an ID")
    return text


def open_client(arguments: argparse.Namespace) -> VolumeClient:
    from quorate.cluster.volumes.client import VolumeClient
    from quorate.cluster.volumes.operator_ebs import OperatorEbs

    table = common.open_table(arguments)
    timeout = getattr(arguments, "timeout", TIMEOUT_SECONDS)
    return VolumeClient(table, OperatorEbs(table.session), output.print_event, timeout)


class VolumeCommand:
    """Runs one operation. A subcommand overrides the parts that it adds to the leader's work."""

    unchanged = "nothing to do"

    def interruption(self) -> str:
        """Return the message after Ctrl-C."""
        return (
            "The operation continues. Repeat the command to follow it, or run "
            f"{suggest('cluster volume cancel')}"
        )

    def __init__(self, arguments: argparse.Namespace) -> None:
        from quorate.client.node_names import NodeNames

        self.arguments = arguments
        self.client = open_client(arguments)
        self._names = NodeNames(self.client.table)
        self.client.report = self._names.wrap(self.client.report)

    def refine(self, preview: VolumeOperation) -> VolumeOperation:
        """Complete the leader's preview, without changing anything."""
        return preview

    def authorize(self, preview: VolumeOperation) -> None:
        """Raise Failed if the operator lacks a permission that a later step needs. Change nothing."""

    def prepare(self) -> None:
        """Act after the confirmation, before the leader does."""

    def take_part(self, operation: VolumeOperation) -> None:
        """Act while the leader's operation is unfinished."""

    def complete(self, operation: VolumeOperation) -> VolumeOperation:
        """Act after the leader has succeeded."""
        return operation

    def summary(self, operation: VolumeOperation) -> str:
        volume = self.client.registry().active(operation.request.name)
        place = f"{volume.volume_id} in {volume.zone}" if volume else "gone"
        return f"{operation.request.name} is now {place}"

    def run(self, wanted: VolumeRequest) -> int:
        with self._names.in_errors():
            return self._run(wanted)

    def _run(self, wanted: VolumeRequest) -> int:
        client = self.client
        client.require_enabled()
        if request := client.interrupted(wanted):
            output.print_event(
                request.name or request.kind, f"continuing the {request.kind} from {request.at}"
            )
            if self.arguments.check:
                return self._print(VolumeOperation(request, effects=(f"follow the earlier {request.kind}",)))
        else:
            preview = self.refine(client.preview(wanted))
            if not preview.effects:
                return self._print(preview)
            if self.arguments.check:
                return self._print(self._with_denial(preview))
            self.authorize(preview)
            self._confirm(preview)
            self.prepare()
            request = client.submit(replace(preview.request, check=False))
        with on_interrupt(self.interruption()):
            operation = self.complete(client.follow(request, self.take_part))
        self._print(operation, self.summary(operation) if operation.effects else "")
        sys.stdout.flush()
        client.acknowledge(request)
        return EXIT_SUCCESS

    def _with_denial(self, preview: VolumeOperation) -> VolumeOperation:
        """A check needs only operatorPolicy, so a dry run that fails is a note."""
        try:
            self.authorize(preview)
        except (Failed, Unknown) as denial:
            return replace(preview, notes=(*preview.notes, f"in a dry run, {denial}"))
        return preview

    def _confirm(self, preview: VolumeOperation) -> None:
        if self.arguments.yes:
            return
        self._print_lines(_preview_lines(preview, "will"), file=sys.stderr)
        if not is_confirmed(f"Continue in cluster {self.client.table.cluster}?"):
            raise Failed("not confirmed, so nothing changed. Pass --yes to continue")

    def _print(self, operation: VolumeOperation, summary: str = "") -> int:
        request = operation.request
        if self.arguments.json:
            volume = self.client.registry().active(request.name)
            document = {
                "cluster": self.client.table.cluster,
                "command": request.kind,
                "name": request.name,
                "check": self.arguments.check,
                "changed": bool(operation.effects),
                "effects": operation.effects,
                "notes": operation.notes,
                "volume_id": volume and volume.volume_id,
                "zone": volume and volume.zone,
                "snapshot": operation.snapshot or request.snapshot or None,
            }
            print_json(document)
        elif operation.effects and not summary:
            self._print_lines(_preview_lines(operation, "would"))
        else:
            headline = summary or f"{request.subject}: {self.unchanged}"
            self._print_lines([headline, *(f"note: {note}" for note in operation.notes)])
        return EXIT_SUCCESS

    def _print_lines(self, lines: Iterable[str], **settings: Any) -> None:
        print(*(printable(self._names(line)) for line in lines), sep="\n", **settings)


def _preview_lines(preview: VolumeOperation, subcommand: str) -> list[str]:
    effects = (f"  {effect}" for effect in preview.effects)
    return [
        f"{preview.request.subject} {subcommand}:",
        *effects,
        *(f"note: {note}" for note in preview.notes),
    ]
