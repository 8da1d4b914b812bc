"""Restart or scale services by their names in the swarm, one stack after another."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from contextlib import closing

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.cluster.adjustment import Adjuster, Change, result_fields
from quorate.cli.command import on_interrupt
from quorate.cli.json_output import print_json
from quorate.client.access.find_tasks import service_not_found
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.access.leader_engine import leader_engine
from quorate.client.node_names import NodeNames
from quorate.deploy.adjust.stack_adjustment import StackAdjustment
from quorate.deploy.stack_access import StackAccess
from quorate.errors import EXIT_SUCCESS, Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.retry import Deadline
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK


def adjust(
    arguments: argparse.Namespace, names: Sequence[str], change_of: Callable[[Sequence[str]], Change]
) -> int:
    """`change_of` takes those of the `names` that belong to one stack."""
    table = common.open_table(arguments)
    leader = LeaderCalls(lambda: leader_engine(table), lambda text: output.print_event(table.cluster, text))
    interrupted = f"Changes that were already submitted continue. See {suggest('cluster services')}"
    deadline = Deadline(arguments.timeout)
    adjusters: list[Adjuster] = []
    error = None
    try:
        with closing(leader), on_interrupt(interrupted), NodeNames(table).in_errors():
            for stack, own in _by_stack(leader.ask(lambda engine: engine.services()), names).items():
                access = StackAccess(leader, stack, deadline, output.print_event)
                job = StackAdjustment.of(access, table, arguments.delete_volumes or ())
                adjusters.append(Adjuster(job, table, change_of(own), arguments))
            # A later stack must not be refused after the first has changed.
            for adjuster in () if arguments.check else adjusters[1:]:
                adjuster.require_possible()
            for adjuster in adjusters:
                adjuster.run()
    except QuorateError as raised:
        changed = [adjuster.job.stack for adjuster in adjusters if adjuster.job.outcome.written]
        progress = f". Stacks that were changed: {', '.join(changed)}" if changed and adjusters[1:] else ""
        raised.args = (f"{raised}{progress}",)
        error = raised
    if arguments.json:
        fields = result_fields([adjuster.job.outcome for adjuster in adjusters])
        print_json({"check": arguments.check, "error": error and str(error), **fields})
    if error is not None:
        raise error
    return EXIT_SUCCESS


def _by_stack(services: Sequence[SwarmService], names: Sequence[str]) -> dict[str, list[str]]:
    """Group the names by stack, in the order in which they were given."""
    known = {service.name: service for service in services if not service.run_of}
    stacks: dict[str, list[str]] = {}
    for name in names:
        if name not in known:
            raise service_not_found(name, sorted(known))
        if not (stack := known[name].labels.get(LABEL_STACK)):
            raise Failed(
                f"{name} belongs to no stack. Change it with {suggest('cluster docker -- service update')}, "
                "or deploy it from a Compose file"
            )
        stacks.setdefault(stack, []).append(name)
    return stacks
