"""Judges a configuration against the stack as it stands, before anything is declared.

What a cluster keeps for its life is refused in one line. A change of the managers' slots that exposes the
cluster for a moment needs `acceptExposure`, and the lines say how to do without.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.contract.zone_types import ZoneId
from quorate.errors import Refused, UsageError
from quorate.layout import LayoutError, Spread, quorum, slots
from quorate.layout.moves import plan_move
from quorate.layout.spreads import LOSSES
from quorate.layout.transitions import exposed_layout, replaces_quorum
from quorate.settings.ingress_changes import LivingIngress
from quorate.settings.keys import MOST_MANAGERS, MOST_ZONES, Settings
from quorate.settings.problems import Problem, SettingsRefused, is_configuration, qualified_key


@dataclass(frozen=True)
class LivingStack:
    """A stack as it stands. An empty text is not known.

    `slots`: the zone of each slot that has a manager. `silent`: those whose manager does not answer; None if
    no leader has said so lately. `whole`: whether the plan, the stack's outputs and the leader agree on the
    slots. `vpc`: the id of its VPC; `existing_subnets`: that of each zone's nodes if the VPC is not its own.
    `protected_files`: the id of what `efs` has made, if the last `up` has protected that.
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
    ingress: LivingIngress = field(default_factory=LivingIngress)
    pools: tuple[str, ...] = ()
    zones: tuple[ZoneId, ...] = ()


class ExposureRefused(UsageError):
    """A change needs `acceptExposure`: the first line refuses it, the others are a way without."""


def check_names(living: LivingStack, cluster: str, region: str, namespace: str) -> None:
    """Raises an error where the stack's cluster would get another name, or another region."""
    if living.cluster and living.cluster != cluster:
        problem = Problem(
            "cluster",
            cluster,
            f"must stay {living.cluster}",
            "every resource would be replaced, the managers among them; run `pulumi config set "
            f"{namespace}:cluster {living.cluster}`",
        )
        raise SettingsRefused(namespace, [problem])
    if living.region and living.region != region:
        raise Refused(
            f"aws:region = {region}",
            f"must stay {living.region}",
            "the stack's cluster lives there, and nothing of it can move",
            "Set it back, or lay out another stack",
        )


def check_changes(settings: Settings, living: LivingStack, namespace: str) -> tuple[str, ...]:
    """Returns what becomes of each manager, a line each; none if all stay.

    Raises an error for what may not change in a living stack, or not now, or not without `acceptExposure`.
    """
    if problems := list(_changed_vpc(settings, living)) or list(_changed_networks(settings, living)):
        raise SettingsRefused(namespace, problems)
    # By the last `up`: Pulumi refuses too, but only when it has deleted the mount targets.
    if living.protected_files and not settings.efs:
        reason = (
            f"{living.protected_files} would be deleted with all its files; if that is meant, set protect"
        )
        reason += " to false by an `up` of its own first"
        raise SettingsRefused(namespace, [Problem("efs", False, "must stay true with protect", reason)])
    planned = {slot.name: ZoneId(slot.zone) for slot in slots(settings.zones, settings.spread)}
    leaving = {name: zone for name, zone in living.slots.items() if name not in planned}
    coming = {name: zone for name, zone in planned.items() if name not in living.slots}
    if problems := list(_silent_managers(living, leaving)):
        raise SettingsRefused(namespace, problems)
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
    return (
        *(f"{name} comes" for name in sorted(coming)),
        *(f"{name} goes, once a new manager has taken its place" for name in sorted(leaving)),
        *(f"{name} stays" for name in sorted(planned.keys() - coming.keys())),
    )


def _changed_vpc(settings: Settings, living: LivingStack) -> Iterator[Problem]:
    """Yields a problem where nodes would have to move to another VPC, or to another subnet in their zone."""
    network, step = settings.network, "set it back, or lay out another stack"
    if network is None:
        if living.existing_subnets:
            reason = f"the cluster lives in that VPC, and no node can move to one of the stack's own; {step}"
            yield Problem("network", "(not set)", f"must stay with vpcId {living.vpc}", reason)
    elif living.vpc and not living.existing_subnets:
        reason = f"the cluster lives in the stack's own VPC {living.vpc}, which would be deleted; {step}"
        yield Problem("network.vpcId", network.vpc_id, "must be left out, with all of network", reason)
    elif living.vpc and living.vpc != network.vpc_id:
        reason = f"the cluster lives in it, and no node can move; {step}"
        yield Problem("network.vpcId", network.vpc_id, f"must stay {living.vpc}", reason)
    else:
        for zone in settings.zones:
            given = network.subnets[zone].private
            if (present := living.existing_subnets.get(zone, given)) != given:
                reason = (
                    "every node of the zone would be replaced at once; set it back, or move to another zone"
                )
                yield Problem(f"network.subnets.{zone}.private", given, f"must stay {present}", reason)


def _changed_networks(settings: Settings, living: LivingStack) -> Iterator[Problem]:
    own_cidr = living.vpc_cidr if settings.network is None else ""
    for key, given, present, what in (
        ("vpcCidr", settings.vpc_cidr, own_cidr, "a VPC keeps its network"),
        ("overlayCidr", settings.overlay_cidr, living.overlay_cidr, "Swarm takes it at init alone"),
    ):
        if present and str(given) != present:
            reason = f"{what}, and the cluster lives in it; set it back, or lay out another stack"
            yield Problem(key, str(given), f"must stay {present}", reason)


def _silent_managers(living: LivingStack, leaving: Mapping[str, ZoneId]) -> Iterator[Problem]:
    """Yields a problem where managers are to go, and those that answer and stay are no quorum."""
    staying = living.slots.keys() - leaving.keys() - (living.silent or frozenset())
    needed = quorum(len(living.slots)) if living.slots else 0
    if living.silent and leaving and len(staying) < needed:
        yield Problem(
            "managers",
            f"{len(living.slots)} now",
            "must all answer before some of them go",
            f"{', '.join(sorted(living.silent))} does not, and of those that stay {len(staying)} do, where "
            f"{needed} are the quorum; wait until `scripts/cluster status` shows all of them",
        )


def _exposure(
    settings: Settings, living: LivingStack, planned: Mapping[str, ZoneId], leaving: Mapping[str, ZoneId]
) -> str:
    """Returns in words what the change risks; empty if nothing."""
    if not living.slots or living.slots.keys() == planned.keys():
        return ""
    zones = sorted({*living.slots.values(), *planned.values()})
    before, after = _spread(living.slots, zones), _spread(planned, zones)
    goal, change = settings.survive, f"{_text(before)} becomes {_text(after)} over {', '.join(zones)}"
    if layout := exposed_layout(before, after, goal):
        return f"{change}, and on the way {_text(layout)} does not survive the loss of {LOSSES[goal]}"
    if replaces_quorum(before, after):
        return (
            f"{change}, and those that stay are no quorum: if the new ones do not come within two days, AWS "
            f"ends the old ones all the same"
        )
    if leaving and living.silent is None:
        return f"{change}, and no leader has said lately whether all managers answer"
    return ""


def _steps(
    settings: Settings, living: LivingStack, planned: Mapping[str, ZoneId], namespace: str
) -> Iterator[str]:
    """Yields the lines that lead there without exposure, one manager after the other, if there is a way."""
    zones = [*settings.zones, *sorted(set(living.slots.values()) - set(settings.zones))]
    before, after = _spread(living.slots, zones), _spread(planned, zones)
    most = min(max(sum(before), sum(after)) + 1, MOST_MANAGERS)
    try:
        move = plan_move(before, after, settings.survive, max_managers=most)
    except LayoutError:
        move = None
    if move is None or move.unsafe_steps or len(zones) > MOST_ZONES:
        words = f"{_listed(before)} {_listed(after)} --survive {settings.survive} --spare-zone"
        yield f"No way in these zones does without. One by a zone more: quorum-layout move {words}"
        return
    yield "Without it, one `pulumi up` for each of these values, and the next once all managers are there:"
    yield f"  {qualified_key(namespace, 'zones')} = [{', '.join(zones)}]"
    for layout in dict.fromkeys(move.config_layouts()):
        yield f"  {qualified_key(namespace, 'layout')} = [{', '.join(map(str, layout))}]"
    yield "and then the configuration as it is now."


def _spread(places: Mapping[str, ZoneId], zones: Sequence[str]) -> Spread:
    return tuple(sum(zone == one for one in places.values()) for zone in zones)


def _text(spread: Spread) -> str:
    return "-".join(map(str, spread))


def _listed(spread: Spread) -> str:
    return ",".join(map(str, spread))
