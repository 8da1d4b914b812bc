"""Check a configuration against the deployed cluster before any resource is declared.

Immutable settings cannot change. A manager change that temporarily puts the quorum at risk requires
`acceptExposure`, and the error lists safe intermediate steps.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.contract.durable_volumes import VolumeRegistry
from quorate.contract.reports import Report, ReportedIngress
from quorate.contract.zone_types import ZoneId
from quorate.errors import Refused, UsageError
from quorate.layout import LayoutError, Spread, quorum, slots
from quorate.layout.moves import plan_move
from quorate.layout.spreads import LOSSES
from quorate.layout.transitions import exposed_layout, replaces_quorum
from quorate.settings.changes.databases import DeployedDatabases
from quorate.settings.changes.disks import DeployedDisk
from quorate.settings.changes.ingress import DeployedIngress
from quorate.settings.problems import Problem, SettingsRefused, is_configuration, qualified_key
from quorate.settings.schema.cluster import MAX_MANAGERS, MAX_ZONES, Egress, Settings

IF_REPLACED = ". If Pulumi has already replaced it, see `quorate docs pulumi undo-a-replacement`"


@dataclass(frozen=True)
class KeptFileSystem:
    """A file system that an earlier stack has retained. It is used without being in the Pulumi state."""

    id: str
    dns_name: str


@dataclass(frozen=True)
class DeployedStack:
    """The deployed state of a cluster. An empty string means unknown.

    `slots` maps each occupied slot to its zone. `silent` lists the slots with an unreachable manager, and is
    None without a recent report. `whole` is true if the plan, the outputs and the leader agree on the slots.
    `existing_subnets` has the node subnets if the stack uses an existing VPC. `protected_files` is the file
    system's ID if the previous update protected it. `disks` is keyed by group name. `managers_schedulable` is
    None if the plan is unknown.
    """

    cluster: str
    region: str = ""
    vpc_cidr: str = ""
    overlay_cidr: str = ""
    slots: Mapping[str, ZoneId] = field(default_factory=dict)
    silent: frozenset[str] | None = None
    whole: bool = False
    vpc: str = ""
    existing_subnets: Mapping[ZoneId, str] = field(default_factory=dict)
    protected_files: str = ""
    ingress: DeployedIngress = field(default_factory=DeployedIngress)
    pools: tuple[str, ...] = ()
    zones: tuple[ZoneId, ...] = ()
    disks: Mapping[str, DeployedDisk] = field(default_factory=dict)
    managers_schedulable: bool | None = None
    ingress_network: ReportedIngress | None = None
    """None if the cluster does not exist yet."""
    volumes: VolumeRegistry | None = None
    """None without `durableVolumes`, and until the leader has written the registry."""
    awslogs_policies: tuple[str, ...] | None = None
    """See `LogChanges.awslogs_policies`."""
    private_nodes: bool = False
    """Whether the previous update launched nodes without public addresses."""
    databases: DeployedDatabases = field(default_factory=DeployedDatabases)
    kept_files: KeptFileSystem | None = None
    backup_days: int = 0
    """The retention of swarm backups, or 0 without them."""
    snapshot_days: int = 0
    """The retention of the snapshots of durable volumes, or 0 without them."""
    attach_managers: bool | None = None
    """None if the cluster has no listener."""
    report: Report | None = None
    """The leader's report, if it is recent."""
    reported_engines: tuple[str, ...] = ()
    """The managers' engine versions in the last report, of any age."""
    cross_zone: bool = False
    """Whether the previous update recorded a load balancer that crosses zones."""
    durable_volumes: bool = False


class ExposureRefused(UsageError):
    """A change requires `acceptExposure`. The lines after the first describe a safe alternative."""


def check_names(living: DeployedStack, cluster: str, region: str, namespace: str) -> None:
    """Raise an error if the cluster's name or region would change."""
    if living.cluster and living.cluster != cluster:
        problem = Problem(
            "cluster",
            cluster,
            f"must stay {living.cluster}",
            "every resource would be replaced, including the managers; run `pulumi config set "
            f"{namespace}:cluster {living.cluster}`",
        )
        raise SettingsRefused(namespace, [problem])
    if living.region and living.region != region:
        raise Refused(
            f"aws:region = {region}",
            f"must stay {living.region}",
            "a cluster cannot move to another region",
            "Revert the change or create a new stack",
        )


def check_changes(settings: Settings, living: DeployedStack, namespace: str) -> tuple[str, ...]:
    """Return one line per manager that describes the change, or nothing if no manager changes.

    Raises an error if the change is not allowed, is currently unsafe, or requires `acceptExposure`.
    """
    SettingsRefused.raise_any(namespace, _changed_vpc(settings, living))
    SettingsRefused.raise_any(namespace, _changed_networks(settings, living))
    # Pulumi would also refuse, but only after deleting the mount targets.
    if living.protected_files and not settings.efs:
        reason = (
            f"services would lose {living.protected_files} with all its files; to proceed, first set protect "
            "to false in a separate `pulumi up`"
        )
        raise SettingsRefused(namespace, [Problem("efs", False, "must stay true with protect", reason)])
    planned = {slot.name: ZoneId(slot.zone) for slot in slots(settings.zones, settings.spread)}
    leaving = {name: zone for name, zone in living.slots.items() if name not in planned}
    coming = {name: zone for name, zone in planned.items() if name not in living.slots}
    SettingsRefused.raise_any(namespace, _silent_managers(living, leaving))
    if settings.protect and (removed := _removed_schedulable_slots(settings, living)):
        reason = (
            "this change terminates their managers, which may hold local volumes. Move any data off them, "
            f"then repeat the change with {qualified_key(namespace, 'protect')} set to false"
        )
        limit = f"must keep the slots {', '.join(removed)} while protect is true"
        raise SettingsRefused(namespace, [Problem("managers", sum(settings.spread), limit, reason)])
    reason = _exposure(settings, living, planned, leaving)
    if reason and not settings.accept_exposure:
        problem = Problem("acceptExposure", False, "must be true for this change", reason)
        way = _steps(settings, living, planned, namespace)
        raise ExposureRefused("\n".join([problem.line(namespace), *way]))
    if settings.accept_exposure and living.whole and not (reason or leaving or coming):
        reason = "it applies to a single change, which is complete"
        if is_configuration(namespace):
            reason += f"; run `pulumi config rm {namespace}:acceptExposure`"
        problem = Problem("acceptExposure", True, "must be removed", reason)
        raise SettingsRefused(namespace, [problem])
    if not (leaving or coming) or not living.slots:
        return ()
    when = " after any replacement has joined" if coming else ""
    return (
        *(f"{name} will be added" for name in sorted(coming)),
        *(f"{name} will be removed{when}" for name in sorted(leaving)),
        *(f"{name} is unchanged" for name in sorted(planned.keys() - coming.keys())),
    )


def slot_removal_warnings(settings: Settings, living: DeployedStack) -> list[str]:
    """Return a warning for each removed slot whose manager may hold data."""
    return [
        f"removing {slot} terminates a manager that runs tasks. If it holds local volumes, the update waits "
        "until you release them: see `quorate cluster status`"
        for slot in _removed_schedulable_slots(settings, living)
    ]


def _removed_schedulable_slots(settings: Settings, stack: DeployedStack) -> list[str]:
    deployed = stack.managers_schedulable
    if not (settings.managers_schedulable if deployed is None else deployed):
        return []
    return sorted(stack.slots.keys() - {slot.name for slot in slots(settings.zones, settings.spread)})


def _changed_vpc(settings: Settings, deployed: DeployedStack) -> Iterator[Problem]:
    """Yield a problem if nodes would have to move to another VPC or subnet."""
    network = settings.network
    step = "revert the change or create a new stack"
    if network is None:
        if deployed.existing_subnets:
            reason = f"nodes cannot move to a new VPC; {step}"
            yield Problem("network", "(not set)", f"must keep vpcId {deployed.vpc}", reason)
    elif deployed.vpc and not deployed.existing_subnets:
        reason = f"the cluster runs in the stack's own VPC {deployed.vpc}, which would be deleted; {step}"
        yield Problem(
            "network.vpcId", network.vpc_id, "must be omitted, along with the rest of network", reason
        )
    elif deployed.vpc and deployed.vpc != network.vpc_id:
        reason = f"nodes cannot move to another VPC; {step}{IF_REPLACED}"
        yield Problem("network.vpcId", network.vpc_id, f"must stay {deployed.vpc}", reason)
    else:
        for zone in settings.zones:
            given = network.subnets[zone].private
            if (present := deployed.existing_subnets.get(zone, given)) != given:
                reason = (
                    "every node in the zone would have to be replaced; revert the change or move to "
                    f"another zone{IF_REPLACED}"
                )
                yield Problem(f"network.subnets.{zone}.private", given, f"must stay {present}", reason)


def _changed_networks(settings: Settings, deployed: DeployedStack) -> Iterator[Problem]:
    if settings.egress is Egress.PUBLIC and deployed.private_nodes:
        reason = "running nodes have no public address and would lose access to AWS; revert the change"
        yield Problem("egress", settings.egress.value, "can only be set for a new cluster", reason)
    own_cidr = deployed.vpc_cidr if settings.network is None else ""
    for key, given, present, subject in (
        ("vpcCidr", settings.vpc_cidr, own_cidr, "a VPC's primary CIDR block cannot be changed"),
        (
            "overlayCidr",
            settings.overlay_cidr,
            deployed.overlay_cidr,
            "the address pool is fixed when the swarm is initialized",
        ),
    ):
        if present and str(given) != present:
            reason = f"{subject}; revert the change or create a new stack"
            yield Problem(key, str(given), f"must stay {present}", reason)


def _silent_managers(deployed: DeployedStack, leaving: Mapping[str, ZoneId]) -> Iterator[Problem]:
    """Yield a problem if removing managers would leave too few reachable ones for a quorum."""
    staying = deployed.slots.keys() - leaving.keys() - (deployed.silent or frozenset())
    needed = quorum(len(deployed.slots)) if deployed.slots else 0
    if deployed.silent and leaving and len(staying) < needed:
        yield Problem(
            "managers",
            f"{len(deployed.slots)} now",
            "must all be reachable before any is removed",
            f"with {', '.join(sorted(deployed.silent))} unreachable, {len(staying)} would remain and the "
            f"quorum is {needed}; wait until `quorate cluster status` shows all managers as reachable",
        )


def _exposure(
    settings: Settings, deployed: DeployedStack, planned: Mapping[str, ZoneId], leaving: Mapping[str, ZoneId]
) -> str:
    """Describe the risk of the change, or return an empty string if it is safe."""
    if not deployed.slots or deployed.slots.keys() == planned.keys():
        return ""
    zones = sorted({*deployed.slots.values(), *planned.values()})
    before = _spread(deployed.slots, zones)
    after = _spread(planned, zones)
    goal = settings.survive
    change = f"{_text(before)} becomes {_text(after)} over {', '.join(zones)}"
    if layout := exposed_layout(before, after, goal):
        return (
            f"{change}, and the intermediate layout {_text(layout)} does not survive the loss of "
            f"{LOSSES[goal]}"
        )
    if replaces_quorum(before, after):
        return (
            f"{change}, and the remaining managers are not a quorum: if the new ones do not join within two "
            "days, AWS terminates the old ones anyway"
        )
    if leaving and deployed.silent is None:
        return f"{change}, and there is no recent report on manager health"
    return ""


def _steps(
    settings: Settings, deployed: DeployedStack, planned: Mapping[str, ZoneId], namespace: str
) -> Iterator[str]:
    """Yield instructions for making the change safely, one manager at a time."""
    zones = [*settings.zones, *sorted(set(deployed.slots.values()) - set(settings.zones))]
    before = _spread(deployed.slots, zones)
    after = _spread(planned, zones)
    limit = min(max(sum(before), sum(after)) + 1, MAX_MANAGERS)
    try:
        move = plan_move(before, after, settings.survive, max_managers=limit)
    except LayoutError:
        move = None
    if move is None or move.unsafe_steps or len(zones) > MAX_ZONES:
        named = " ".join(f"--zone {zone}" for zone in zones)
        parts = f"{_listed(before)} {_listed(after)} --survive {settings.survive} {named} --spare-zone"
        yield (
            "No safe sequence exists in these zones. To plan one with an extra zone: quorate layout move "
            f"{parts}"
        )
        return
    yield "To avoid the risk, run `pulumi up` with each layout in turn, waiting for all managers to join:"
    yield f"  {qualified_key(namespace, 'zones')} = [{', '.join(zones)}]"
    for layout in dict.fromkeys(move.config_layouts()):
        yield f"  {qualified_key(namespace, 'layout')} = [{', '.join(map(str, layout))}]"
    yield "Then apply the current configuration."


def _spread(places: Mapping[str, ZoneId], zones: Sequence[str]) -> Spread:
    return tuple(sum(zone == place for place in places.values()) for zone in zones)


def _text(spread: Spread) -> str:
    return "-".join(map(str, spread))


def _listed(spread: Spread) -> str:
    return ",".join(map(str, spread))
