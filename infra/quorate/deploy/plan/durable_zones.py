"""Check a deployment's durable volumes, and choose the zone to which each of their services is constrained.

The steward adds any constraint that is left out here, once it knows the volume's zone.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, field

from quorate.contract.labels import LABEL_ZONE_PIN
from quorate.contract.plan import Plan
from quorate.contract.volume_options import NO_SNAPSHOTS, VolumeOptions, parse_options
from quorate.deploy.findings import Finding
from quorate.deploy.plan.durable_checks import (
    KnownData,
    data_problems,
    driver_problems,
    sharing_problems,
    spec_problems,
)
from quorate.deploy.read.cluster import VolumeFacts
from quorate.placement.arrival import with_services
from quorate.placement.filters import suits
from quorate.placement.inputs import Occupancy
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.durable_mounts import durable_mounts, other_volume_mounts
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volume_zone import excluding_constraints, required_zone, with_volume_zone


@dataclass
class StackVolumes:
    """The zone of each service with durable volumes, by name."""

    zones: dict[str, str] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list, kw_only=True)

    def constrain(self, specs: Mapping[str, Raw]) -> dict[str, Raw]:
        return {name: with_volume_zone(spec, self.zones.get(name, "")) for name, spec in specs.items()}


def has_named_volumes(specs: Mapping[str, Raw]) -> bool:
    templates = (spec.get("TaskTemplate") or {} for spec in specs.values())
    return any(durable_mounts(template) or other_volume_mounts(template) for template in templates)


def plan_volumes(
    engine: StackEngine,
    *,
    facts: VolumeFacts,
    specs: Mapping[str, Raw],
    before: StackState,
    prune: bool = False,
    rollback: bool = False,
) -> StackVolumes:
    """Check `specs`, which have no added constraints, and choose their zones. `before` is the stack now."""
    ids = {service.name: service.id for service in before.services}
    arriving = [
        SwarmService(ids.get(name, name), version=0, spec=spec) for name, spec in sorted(specs.items())
    ]
    durable = [service for service in arriving if durable_mounts(service.template)]
    if facts.plan is not None and facts.plan.durable_volumes is None:
        advice = f"Set `durableVolumes: true`, then run `pulumi up` and {suggest('cluster upgrade')}"
        cause = "{} has a durable volume, but the cluster does not enable them"
        refusals = [Finding("volumes-disabled", own.name, cause.format(own.name), advice) for own in durable]
        return StackVolumes(findings=refusals)
    services = [service for service in engine.services() if not service.run_of]  # a job stands for its runs
    known = KnownData(facts.registry, facts.inventories, services, before.tasks)
    removed = ids.keys() - specs.keys() if prune else set()
    staying = [service for service in services if service.name not in specs and service.name not in removed]
    result = StackVolumes()
    result.findings += (problem for service in durable for problem in spec_problems(service))
    result.findings += sharing_problems(known, durable, staying)
    result.findings += driver_problems(known, arriving)
    result.findings += (problem for service in arriving for problem in data_problems(known, service))
    if durable and not result.findings:
        planner = _Planner(known, facts.plan, engine.occupancy(), result, rollback)
        unplaced = []
        for service in durable:
            needs_zone = planner.use_known_zone(service)
            if needs_zone:
                unplaced.append(service)
        planner.choose_zones(unplaced, durable, removed)
    return result


@dataclass
class _Planner:
    known: KnownData
    plan: Plan | None
    now: Occupancy
    result: StackVolumes
    rollback: bool

    def use_known_zone(self, service: SwarmService) -> bool:
        """Record the zone that the volumes or the user require. Return whether any zone would do."""
        zones = {}
        for name, mount in self.known.durable_names(service).items():
            if volume_zone := self._zone_of(service, name, parse_options(mount.options)):
                zones[name] = volume_zone
        live = next((other for other in self.known.services if other.name == service.name), None)
        # Its volumes may not be registered yet.
        current = live.labels.get(LABEL_ZONE_PIN, "") if live else ""
        first_volume_zone = next(iter(zones.values()), "")
        zone = first_volume_zone or required_zone(service.spec) or current
        if self.known.registry is None:
            # Its volumes may exist in any zone, and the option `zone` is outdated after a move.
            zone = current
        excluding = excluding_constraints(service.spec, zone) if zone else ()
        if len(set(zones.values())) > 1:
            places = ", ".join(f"{name} in {zone}" for name, zone in zones.items())
            advice = f"Use {suggest('cluster volume move')}, or define one service for each zone"
            self._refuse(service, f"needs all of its volumes in one zone, but has {places:.400}", advice)
        elif zone and self.plan and zone not in self.plan.zones:
            advice = f"Choose one of them; for an existing volume, run {suggest('cluster volume move')}"
            self._refuse(
                service, f"needs zone {zone}, but the cluster has {', '.join(self.plan.zones)}", advice
            )
        elif excluding:
            advice = f"Remove that, or run {suggest('cluster volume move')} first"
            self._refuse(service, f"has its volume in {zone}, but requires {' and '.join(excluding)}", advice)
        elif zone:
            self.result.zones[service.name] = zone
        return not zone and self.known.registry is not None

    def _zone_of(self, service: SwarmService, name: str, options: VolumeOptions) -> str:
        """Return the volume's zone, if it has one, and compare its options with the existing volume."""
        volume = self.known.registry.active(name) if self.known.registry else None
        if volume is None:
            return options.zone
        size = volume.options.size

        def report(code: str, cause: str, remedy: str = "") -> None:
            self.result.findings.append(Finding(code, service.name, cause, remedy))

        if options.size < size and self.rollback:
            cause = f"volume {name} keeps its size of {size} GiB, because EBS cannot shrink it"
            report("volume-keeps-settings", cause)
        elif options.size < size:
            cause = f"volume {name} cannot shrink from {size} to {options.size} GiB"
            report("volume-shrink", cause, f"Set `size: {size}`")
        if options.zone and options.zone != volume.zone:
            cause = f"volume {name} stays in {volume.zone}, because `zone` applies only to a new volume"
            remedy = (
                f"Set `zone: {volume.zone}`, or remove it. For a move, see {suggest('cluster volume move')}"
            )
            report("volume-keeps-settings", cause, remedy)
        if volume.options.snapshots not in {NO_SNAPSHOTS, options.snapshots}:
            report(
                "volume-keeps-snapshots",
                f"the {volume.options.snapshots} snapshots of {name} stop expiring, and remain billed",
                f"List them with {suggest('cluster volume snapshots', name)}, and delete them with `aws ec2 "
                "delete-snapshot`",
            )
        if holders := self.known.local_holders(name):
            cause = (
                f"a local volume named {name} makes {', '.join(holders)} reject the tasks of {service.name}"
            )
            remedy = "Remove it with `docker volume rm` on that node, unless it has data that you need"
            report("volume-shadowed", cause, remedy)
        return volume.zone

    def choose_zones(
        self, unplaced: Sequence[SwarmService], durable: Sequence[SwarmService], removed: Set[str]
    ) -> None:
        """Give each service a zone that fits it: where it runs, or else one with a second node to move to."""
        if not unplaced:
            return
        zones = self.result.zones

        def place(now: Occupancy, service: SwarmService, zone: str) -> tuple[Occupancy, bool]:
            arriving = read_service({"ID": service.name, "Spec": with_volume_zone(service.spec, zone)})
            after, outcomes = with_services(now, [arriving], removed)
            return after, all(outcome.fits for outcome in outcomes if outcome.service == service.name)

        now = self.now
        for service in durable:
            if service.name in zones:
                now, _ = place(now, service, zones[service.name])
        for service in unplaced:
            ranked = self._ranked_zones(service, now)
            if not ranked:
                continue
            # If none fits, the first zone makes the capacity check report it.
            chosen = ranked[0]
            for zone in ranked:
                _, fits = place(now, service, zone)
                if fits:
                    chosen = zone
                    break
            zones[service.name] = chosen
            now, _ = place(now, service, chosen)

    def _ranked_zones(self, service: SwarmService, now: Occupancy) -> list[str]:
        """Return the zones that have a suitable node, the best first."""
        zone_of = {node.id: node.zone for node in self.now.nodes}
        demands = read_service({"ID": service.name, "Spec": service.spec})
        nodes = Counter(node.zone for node in now.nodes if node.zone and suits(node, demands))
        running = {zone_of.get(task.node) for task in now.tasks if task.service == service.id}
        durable_services = Counter(self.result.zones.values())

        def drawbacks(zone: str) -> tuple[bool, bool, int, str]:
            has_to_move = zone not in running
            lacks_second_node = nodes[zone] < 2
            return has_to_move, lacks_second_node, durable_services[zone], zone

        return sorted(nodes, key=drawbacks)

    def _refuse(self, service: SwarmService, reason: str, remedy: str) -> None:
        self.result.findings.append(Finding("volume-zone", service.name, f"{service.name} {reason}", remedy))
