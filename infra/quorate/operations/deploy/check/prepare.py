"""Run all checks on a stack's specs, and assemble the preview. Nothing here changes the swarm."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, field, replace

from quorate.operations.deploy.check.addresses import check_addresses
from quorate.operations.deploy.check.capacity import Offers, check_capacity
from quorate.operations.deploy.check.data_warnings import data_warnings
from quorate.operations.deploy.check.host_needs import resource_problems
from quorate.operations.deploy.check.ports import port_holders, write_order
from quorate.operations.deploy.check.validation import find_problems, label_warnings, network_warnings
from quorate.operations.deploy.plan.durable_zones import StackVolumes
from quorate.operations.deploy.plan.pinning import StackPins
from quorate.operations.deploy.plan.preview import DeployPreview, ServiceChange, preview, replaces_tasks
from quorate.operations.deploy.plan.service_roles import RoleNames, check_roles
from quorate.operations.deploy.stack_specs import Objects, StackSpecs
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.pins import with_pin_as_in
from quorate.swarm.state.services import Raw


@dataclass(frozen=True)
class Prepared:
    """A checked deployment. `order` names the services to write, and `removed` has the IDs to remove.

    `replaced` names the existing services whose tasks will be replaced. `port_holders` has, for each service,
    those that must be written first to release its ports.
    """

    specs: StackSpecs
    preview: DeployPreview
    order: Sequence[str]
    removed: Sequence[str]
    replaced: Set[str]
    port_holders: Mapping[str, Sequence[str]] = field(default_factory=dict)


def prepare(
    engine: StackEngine,
    *,
    stack: str,
    specs: StackSpecs,
    current: Mapping[str, Raw],
    changes: Sequence[ServiceChange],
    existing: Objects,
    prune: bool,
    pools: Offers,
    pins: StackPins | None = None,
    volumes: StackVolumes | None = None,
    role_names: RoleNames = lambda: None,
) -> Prepared:
    """Check `specs` against the swarm, and add their `pins`, which are None without `pinVolumes`.

    `current` has the specs of the stack's existing services. `specs` already have the zones of `volumes`.
    """
    volumes = volumes or StackVolumes()
    warnings = [
        *data_warnings((spec for _, spec in sorted(specs.services.items())), recommend_pins=pins is None),
        *label_warnings(specs),
        *volumes.warnings,
    ]
    pins, live = pins or StackPins(), engine.objects("service")
    wanted = {
        name: with_pin_as_in(spec, pins.pins.get(name), live[name]["Spec"] if name in live else {})
        for name, spec in specs.services.items()
    }
    specs = replace(specs, services=wanted)
    removed = {
        name: live.pop(name)["ID"] for name in current.keys() - wanted.keys() if prune and name in live
    }
    problems = [*find_problems(engine, stack, specs, existing, live), *volumes.problems]
    now = engine.occupancy()
    roles = check_roles(wanted, now.nodes, role_names)
    problems += roles.problems
    warnings += roles.warnings
    replaced = {
        change.service
        for change in changes
        if change.action == "update"
        and replaces_tasks(wanted[change.service], current[change.service], existing["network"])
    }
    capacity = check_capacity(now, wanted, removed.keys(), replaced, pools)
    addresses = check_addresses(
        engine.count_addresses,
        now,
        specs,
        removed=removed.keys(),
        replaced=replaced,
        new_nodes=sum(capacity.growth.values()),
    )
    arriving = [read_service({"ID": name, "Spec": spec}) for name, spec in sorted(wanted.items())]
    explained = {problem.subject for problem in (*pins.problems, *volumes.problems)}
    found = replace(
        preview(now, arriving, changes, prune=prune, stack=list(current)),
        unplaced=capacity.unplaced,
        warnings=(*warnings, *pins.warnings, *network_warnings(specs, existing), *addresses.warnings),
        problems=tuple(problems),
        placement_problems=(
            *pins.problems,
            *(problem for problem in capacity.problems if problem.subject not in explained),
            *resource_problems(wanted, now.nodes),
            *addresses.problems,
            *roles.outdated,
        ),
        pins={name: pin.value for name, pin in pins.pins.items()},
        volume_zones=volumes.zones,
        growth=capacity.growth,
    )
    # A pinned task has no other node, so it is scheduled before the others can fill that one.
    order = () if problems else write_order(wanted, live, first={*pins.pins, *volumes.zones})
    return Prepared(specs, found, order, list(removed.values()), replaced, port_holders(wanted, live))
