"""Released functions that Quorate no longer uses. `names` serves each under its old import path."""

# Imports are local because the planner runs without Pulumi, and the product without the lab.
# ruff: noqa: PLC0415

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence

    import pulumi

    from quorate.contract.user_data import UserData
    from quorate.errors import QuorateError
    from quorate.layout import Verdict, ZoneView
    from quorate.settings import Region, Settings
    from quorate.settings.changes.logs import LaunchedNodes
    from quorate.swarm.rules.termination import Assessment
    from quorate.swarm.state.services import ServiceTask, SwarmService


def gate(members: int, reachable: int, target: str, view: ZoneView | None = None) -> Verdict:
    """Use `quorate.layout.may_remove`, which takes a bool instead of "up" or "down"."""
    from quorate.layout import LayoutError, may_remove

    if target not in ("up", "down"):
        raise LayoutError(f"invalid target {target!r}: expected 'up' or 'down'")
    return may_remove(members, reachable, target == "up", view)


def settled() -> tuple[Settings, Region]:
    """Use `quorate.components.load_settings`, which also returns the existing VPC."""
    from quorate.components import load_settings

    settings, region, _ = load_settings()
    return settings, region


def refused(error: QuorateError) -> pulumi.RunError:
    """Use `quorate.components.refuse`, which ends the program itself."""
    import pulumi

    return pulumi.RunError(str(error))


def asks(call: Any, stored: Any, known: Any) -> Any:
    """Use `quorate_lab.cloud.judge.needs.access_requests`."""
    return import_module("quorate_lab.cloud.judge.needs").access_requests(call, stored, known)


def replacement_variables(arguments: Any) -> dict[str, Any]:
    """`quorate.cli.cluster.playbook.execute` finds these variables itself."""
    from quorate.cli.cluster.playbook import volume_consent

    return {
        "bake_seconds": arguments.bake_time,
        "resume": arguments.resume,
        "interrupt": arguments.interrupt,
        "force": getattr(arguments, "force", False),
        **volume_consent(arguments),
    }


def completed_slots(service: SwarmService, tasks: list[ServiceTask]) -> set[int]:
    """Use `quorate.swarm.state.service_state.service_state`."""
    from quorate.swarm.state.service_state import Phase, service_state

    return {slot.task.slot for slot in service_state(service, tasks).slots if slot.phase is Phase.FINISHED}


IMAGE_STATES = {None: "unknown", False: "current", True: "outdated"}


def version_lines(nodes: Any, outdated_managers: Any) -> Any:
    """Use `quorate cluster nodes`."""
    rows = [("instance", "slot or pool", "engine", "agent", "image")]
    for node in nodes:
        agent = "unknown" if node.agent is None else node.agent or "old"
        rows.append((node.instance, node.group, node.engine or "unknown", agent, IMAGE_STATES[node.outdated]))
    if len(rows) > 1:
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        yield from ("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
        yield ""
    if outdated_managers:
        yield (
            f"managers with an outdated image or template: {', '.join(outdated_managers)}. "
            "Replace them with `quorate cluster roll --managers`"
        )


def read_env_files(names: Sequence[str], warn: Callable[[str], None] = lambda _: None) -> dict[str, str]:
    """Return the variables. Later files override earlier ones. Messages omit values, which may be secret."""
    from quorate.operations.deploy.read.env_files import _place, read_variables

    return read_variables(names, lambda name, line, message: warn(f"{_place(name, line)}: {message}"))


def check_log_changes(
    settings: Settings,
    template: UserData | None,
    read_nodes: Callable[[], Sequence[LaunchedNodes]],
    namespace: str,
) -> list[str]:
    """Return the warnings of `plan_log_changes` for a stack without a record."""
    from quorate.settings.changes.logs import plan_log_changes

    return list(plan_log_changes(settings, template, read_nodes, namespace, None).warnings)


def raise_if_refused(verdicts: Iterable[Assessment]) -> None:
    """Raise Refused, listing every refused node and its volumes."""
    from quorate.errors import Refused

    if refused := [assessment for assessment in verdicts if assessment.refused]:
        remedies = ". ".join(dict.fromkeys(assessment.remedy for assessment in refused))
        raise Refused("nodes", f"{len(refused)} cannot be terminated", "; ".join(map(str, refused)), remedies)
