"""Find and remove what runs have created. Only objects with a run's label, or in its record, are touched."""

from __future__ import annotations

import base64
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus

import msgspec

from quorate.client.background import for_each
from quorate.cluster.verify.efs_check import nfs_options, use_shared_file
from quorate.cluster.verify.probe_engine import ProbeEngine
from quorate.cluster.verify.probe_image import image_archive
from quorate.cluster.verify.probe_nodes import NodeLogin, NodeLogins
from quorate.cluster.verify.probes import SLOW_FACTOR, RunRecord, engine_polls
from quorate.cluster.verify.volume_check import delete_scratch_volume, volume_client
from quorate.contract.plan import Plan
from quorate.contract.verification import LABEL_VERIFY, SCRATCH_VOLUME
from quorate.errors import Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.state.services import Raw

_LABEL_TASK = "com.docker.swarm.task.id"


@dataclass(frozen=True)
class Leftovers:
    """The Swarm objects of one run, or of all runs if `run` is empty."""

    run: str
    services: Sequence[Raw]
    networks: Sequence[Raw]
    configs: Sequence[Raw]
    records: Sequence[RunRecord]

    @property
    def names(self) -> list[str]:
        kinds = {"service": self.services, "network": self.networks, "config": self.configs}
        names = []
        for kind, objects in kinds.items():
            for raw in objects:
                spec = raw.get("Spec", raw)  # A network has no separate spec.
                names.append(f"{kind} {spec['Name']}")
        return names


def find_leftovers(leader: ProbeEngine, run: str = "") -> Leftovers:
    services = leader.labelled("service", run)
    networks = leader.labelled("network", run)
    configs = leader.labelled("config", run)
    records = []
    for raw in configs:
        with suppress(msgspec.MsgspecError):
            document = base64.b64decode(raw["Spec"]["Data"])
            records.append(msgspec.json.decode(document, type=RunRecord))
    return Leftovers(run, services, networks, configs, records)


def remove_leftovers(logins: NodeLogins, plan: Plan, leftovers: Leftovers) -> None:
    """Remove everything, and the records last, so that an error or an interruption can be repaired later."""
    leader = logins.leader
    records = leftovers.records
    seconds = SLOW_FACTOR * logins.timeout
    for service in leftovers.services:
        leader.remove_service(service["ID"])
    wanted = {node for record in records for node in record.nodes}
    recorded = [node for node in logins.nodes if node.id in wanted]
    nodes = [logins.open(node) for node in recorded if node.ready]
    steps = [partial(_remove_networks, logins, leftovers, seconds)]
    steps += [partial(_clean_node, node, plan, leftovers, seconds) for node in nodes]
    if plan.durable_volumes and any(record.volume for record in records):
        steps.append(partial(delete_scratch_volume, volume_client(logins.table, seconds)))
    for_each(lambda step: step(), steps)
    if down := [node.name for node in recorded if not node.ready]:
        raise Unknown(f"cannot remove the probe image from nodes that are down: {', '.join(down)}")
    for config in leftovers.configs:
        leader.discard("config", config["ID"])


def _remove_networks(logins: NodeLogins, leftovers: Leftovers, seconds: float) -> None:
    """Wait for the tasks first: Swarm cannot release the addresses of a task whose network is gone."""
    ready = {node.id for node in logins.nodes if node.ready}
    for _ in engine_polls(seconds):
        tasks = logins.leader.labelled("task", leftovers.run)
        if not any(task.get("NodeID") in ready for task in tasks):
            break
    for network in leftovers.networks:
        _retry(partial(logins.leader.discard, "network", network["Id"]), logins.timeout)


def _clean_node(pending: Future[NodeLogin], plan: Plan, leftovers: Leftovers, seconds: float) -> None:
    login = pending.result()
    engine = login.engine
    records = leftovers.records

    def remove_containers() -> None:
        # A task's container is left to Swarm, which then also removes the overlay networks from the node.
        containers = engine.labelled("container", leftovers.run, all=True)
        for container in containers:
            if _LABEL_TASK not in container["Labels"]:
                engine.discard("container", container["Id"], v=True, force=True)
        if any(_LABEL_TASK in container["Labels"] for container in containers):
            raise EngineRefused(
                f"cleanup of {login.node.name}", HTTPStatus.CONFLICT, "a probe has not stopped"
            )

    _retry(remove_containers, seconds)
    for record in records:
        if plan.file_system and record.file_writer == login.node.id:
            image_id = engine.load_image(image_archive(record.run, login.node.machine))
            use_shared_file(
                login, image_id, nfs_options(plan.file_system), "remove", run=record.run, seconds=seconds
            )
        if login.node.id in record.pulled_on:
            with suppress(EngineRefused):  # A container uses it now.
                engine.discard("image", record.image)
    if any(record.volume for record in records):
        _retry(partial(engine.forget_durable_volume, SCRATCH_VOLUME), seconds)
    for image in engine.labelled("image", leftovers.run):
        if LABEL_VERIFY in (image["Labels"] or {}):
            _retry(partial(engine.discard, "image", image["Id"]), seconds)


def _retry(step: Callable[[], None], seconds: float) -> None:
    """Repeat a removal while the engine refuses it, because objects are released asynchronously."""
    for _ in engine_polls(seconds):
        try:
            return step()
        except EngineRefused as error:
            refusal = error
    raise refusal
