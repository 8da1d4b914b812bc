"""Predict what a zone's outage does to the leader and to each service. This module performs no I/O."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.cluster.drill.data_risks import may_share_data
from quorate.cluster.drill.survey import Survey
from quorate.placement.simulation import Simulation
from quorate.swarm.state.durable_mounts import durable_mounts
from quorate.swarm.state.service_state import is_periodic
from quorate.swarm.state.services import PERIODIC_SECONDS, SwarmService


@dataclass(frozen=True)
class ServiceEffect:
    """A service with tasks in the zone. `remaining` of its `running` tasks can run in the other zones.

    `twice` counts the replacements that start while the original tasks still run in the zone.
    """

    id: str
    name: str
    running: int
    in_zone: int
    remaining: int
    twice: int
    durable: bool = False
    limits_restarts: bool = False
    shares_data: bool = False


@dataclass(frozen=True)
class Prediction:
    """The expected effect of cutting off a zone.

    `instances` are cut off, and `managers` counts the voters among them. `election` is set if one leads.

    `first_back` are the instances whose cut ends early, so that Swarm returns their durable volumes' tasks to
    them instead of to another node in the zone.
    """

    zone: str
    instances: tuple[str, ...]
    managers: int
    election: bool
    services: tuple[ServiceEffect, ...]
    first_back: tuple[str, ...] = ()

    @property
    def down(self) -> list[str]:
        """The names of the services that have no task until the zone returns."""
        return [service.name for service in self.services if not service.remaining]

    def adds_risk_to(self, confirmed: Prediction) -> bool:
        """Return whether it has other nodes, or a kind of effect that the operator has not seen."""
        return self.instances != confirmed.instances or not self._effects.issubset(confirmed._effects)

    @property
    def _effects(self) -> set[tuple[str, bool, bool, bool]]:
        effects = set()
        for service in self.services:
            goes_down = not service.remaining
            runs_twice = bool(service.twice)
            effects.add((service.id, goes_down, runs_twice, service.shares_data))
        return effects


def predict(survey: Survey) -> Prediction:
    nodes = survey.cut_nodes.values()
    unschedulable = Simulation.of(survey.occupancy).shortfall(survey.zone)
    effects = (
        _effect(survey, service, unschedulable[service.id])
        for service in sorted(survey.services, key=lambda service: service.name)
        # These have no steady count.
        if not (service.is_job or is_periodic(service))
    )
    return Prediction(
        zone=survey.zone,
        instances=tuple(sorted(f"{node.instance}" for node in nodes)),
        managers=sum(1 for node in nodes if node.member),
        election=any(node.leader for node in nodes),
        services=tuple(effect for effect in effects if effect.in_zone),
        first_back=_first_back(survey),
    )


def _first_back(survey: Survey) -> tuple[str, ...]:
    durable = (service for service in survey.services if durable_mounts(service.template))
    holders = {task.node for service in durable for task in survey.tasks_of(service)}
    active = {node.id for node in survey.cut_nodes.values() if node.availability == "active"}
    if active <= holders:
        return ()
    return tuple(sorted(f"{survey.cut_nodes[node].instance}" for node in holders & active))


def _effect(survey: Survey, service: SwarmService, unschedulable: int) -> ServiceEffect:
    running = [task for task in survey.tasks_of(service) if task.state == "running"]
    in_zone = sum(1 for task in running if task.node in survey.cut_nodes)
    twice = 0 if service.is_global else max(0, in_zone - unschedulable)
    # A replacement that waits out a long restart delay may start too late to count.
    replaced = twice if service.restart_delay < PERIODIC_SECONDS else 0
    return ServiceEffect(
        id=service.id,
        name=service.name,
        running=len(running),
        in_zone=in_zone,
        remaining=len(running) - in_zone + replaced,
        twice=twice,
        durable=bool(durable_mounts(service.template)),
        limits_restarts=service.limits_restarts,
        shares_data=may_share_data(survey, service),
    )
