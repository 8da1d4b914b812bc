"""The options, the steps and the output of restarting and scaling, for stacks and applications alike."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict, dataclass
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.cluster import common
from quorate.cli.cluster.render.deploy import finding_lines
from quorate.cli.command import Parser, printable
from quorate.cli.options import integer, invalid_value
from quorate.deploy.findings import Finding, Level, RefusalPolicy
from quorate.errors import Failed, UsageError
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.deploy.adjust.specs import Adjustment
    from quorate.deploy.adjust.stack_adjustment import StackAdjustment
    from quorate.deploy.outcome import DeployOutcome
    from quorate.deploy.plan.preview import DeployPreview
    from quorate.swarm.state.services import Raw
    from quorate.swarm.state.stacks import StackState

_HAZARDS = ("anonymous-volume", "not-pinned", "pin-start-first", "volumes-unchecked")
_MAX_REPLICAS = 1000


@dataclass(frozen=True)
class Change:
    """A change to the services `names` of one stack. `verb` is a participle, such as "scaled"."""

    verb: str
    names: Sequence[str]
    specs: Adjustment
    stops_all: bool = False


def restart(names: Sequence[str]) -> Change:
    from quorate.deploy.adjust.specs import restart_specs

    return Change("restarted", names, partial(restart_specs, names))


def scale(counts: Mapping[str, int]) -> Change:
    from quorate.deploy.adjust.specs import scale_specs

    return Change("scaled", list(counts), partial(scale_specs, counts), stops_all=not any(counts.values()))


def add_options(parser: Parser, *, with_allow: bool = True) -> None:
    common.add_check(parser)
    if with_allow:
        parser.add_argument(
            "--allow", action="append", choices=_HAZARDS, metavar="CODE", help="Accept a hazard (repeatable)"
        )
    parser.add_argument(
        "--delete-volumes",
        action="append",
        metavar="SERVICE:/PATH",
        help="Agree to lose the data in this anonymous volume (repeatable)",
    )
    common.add_timeout(parser, "Time to wait for other deployments and for the result")


def add_counts(parser: Parser, example: str) -> None:
    def parse(text: str) -> tuple[str, int]:
        name, equals, count = text.partition("=")
        if not (name and equals):
            raise invalid_value(text, f"expected SERVICE=N, such as {example}")
        return name, integer(0, _MAX_REPLICAS, "a replica count")(count)

    parser.add_argument("counts", nargs="+", type=parse, metavar="SERVICE=N", help="Service and its count")


def read_counts(arguments: argparse.Namespace) -> dict[str, int]:
    counts = dict(arguments.counts)
    if repeated := [name for name, count in arguments.counts if counts[name] != count]:
        raise UsageError(f"{repeated[0]!r:.80} has two different counts. Name each service once")
    return counts


def report_findings(findings: Sequence[Finding], policy: RefusalPolicy) -> None:
    """Print the findings. Raises Failed if one is refused."""
    refused = next(filter(policy.refuses, findings), None)
    for line in finding_lines((finding for finding in findings if finding != refused), policy):
        print(printable(line), file=sys.stderr)
    if refused:
        allow = f". To accept that, pass --allow {refused.code}" if refused.level is Level.HAZARD else ""
        raise Failed(f"nothing was changed: {refused.message} [{refused.code}]{allow}")


def result_fields(outcomes: Sequence[DeployOutcome]) -> dict[str, object]:
    """Return the fields of the JSON document."""
    previews = [outcome.preview for outcome in outcomes if outcome.preview]
    return {
        "written": any(outcome.written for outcome in outcomes),
        "findings": [finding.to_json() for preview in previews for finding in preview.findings],
        "changes": [asdict(change) for preview in previews for change in preview.changes],
        "services": [asdict(service) for outcome in outcomes for service in outcome.services],
    }


@dataclass(frozen=True)
class Adjuster:
    """Applies a change to one stack, and prints it. `validate` may refuse the stack before it is changed."""

    job: StackAdjustment
    table: RequestTable
    change: Change
    arguments: argparse.Namespace
    display_name: Callable[[str], str] = str
    validate: Callable[[StackState], None] = lambda _state: None

    def run(self) -> None:
        """Check the change or apply it. Raises Failed unless the services converge."""
        from quorate.deploy.outcome import require_converged

        check = self.arguments.check
        if self._stop_migrations(check=check):
            result = "will be stopped" if check else "is stopped"
            for name in self.change.names:
                self.job.say(name, f"the migration {result}. The next release runs it again")
            return
        self._adjust(self._approve, check=check)
        outcome = self.job.outcome
        require_converged(
            outcome, self.arguments.timeout, lambda name, _: f"See {suggest('cluster logs', name)}"
        )
        for service in () if self.arguments.json else outcome.services:
            self._print(service.service, f"is {self.change.verb}: {service.ready}/{service.wanted} running")

    def require_possible(self) -> None:
        """Raise the refusal that `run` would raise now. Print nothing otherwise."""

        def approve(preview: DeployPreview) -> None:
            refused = list(filter(self._policy.refuses, preview.findings))
            report_findings(refused, self._policy)

        if not self._stop_migrations(check=True):
            self._adjust(approve, check=True)

    @property
    def _policy(self) -> RefusalPolicy:
        # An interruption is only a warning, as in a deployment.
        allowed = frozenset({"only-task-stopped", *(self.arguments.allow or ())})
        return RefusalPolicy(strict=True, allowed=allowed)

    def _stop_migrations(self, *, check: bool) -> bool:
        if not self.change.stops_all:
            return False
        return self.job.stop_migrations(self.change.names, self.validate, check=check)

    def _adjust(self, approve: Callable[[DeployPreview], None], *, check: bool) -> None:
        # An operator can also name the services of an application, which has secret variables and databases.
        from quorate.app.operate.lockouts import find_lockout
        from quorate.app.variables.released import released_mask

        def specs(state: StackState, migrations: Collection[str]) -> Mapping[str, Raw]:
            self.validate(state)
            return self.change.specs(state, migrations)

        find_fault = partial(find_lockout, self.job, self.table)
        self.job.adjust(specs, approve, check=check, mask_of=released_mask, find_fault=find_fault)

    def _approve(self, preview: DeployPreview) -> None:
        report_findings(preview.findings, self._policy)
        for change in preview.changes:
            counts = "".join(f": {detail}" for detail in change.details if detail.startswith("replicas"))
            action = "is unchanged" if change.action == "unchanged" else f"will be {self.change.verb}{counts}"
            self._print(change.service, action)

    def _print(self, service: str, text: str) -> None:
        stream = sys.stderr if self.arguments.json else sys.stdout
        print(printable(f"{self.display_name(service)} {text}"), file=stream, flush=True)
