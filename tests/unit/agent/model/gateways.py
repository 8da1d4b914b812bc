"""The agent's real gateway classes, with their lowest-level method served by the in-memory model."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any
from unittest.mock import patch

from quorate.agent import dissolve_without_leader, forced_engine
from quorate.agent.backup import leader_watch
from quorate.agent.join import __main__ as join_main
from quorate.agent.join import boot, ingress_network, init_claim, joining, launch_hook
from quorate.agent.join.cluster_id_check import NodeCertificate
from quorate.agent.join.context import JoinContext
from quorate.agent.steward import failures, follower, leader, observe
from quorate.agent.steward.membership import check_voters, orphaned_voters
from quorate.agent.steward.membership import handover_probe as handover_witness
from quorate.agent.steward.membership import managers as promote_and_demote
from quorate.agent.steward.observe import Observer
from quorate.contract.inventory import write_inventory
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import NO_ACTION, Aws
from quorate.swarm.cloud.errors import DENIALS, Absent, ConditionFailed, Denied
from quorate.swarm.docker.client import Engine, EngineRefused
from quorate.swarm.metrics.pages import FetchedPage
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.snapshot import Snapshot

from .cloud import Refusal, selection
from .host import EngineError, EngineTimeout
from .processes import InjectedBug, Process

if TYPE_CHECKING:
    from .world import World

TIMED = (
    "complete_lifecycle_action",
    "record_lifecycle_action_heartbeat",
    "terminate_instance_in_auto_scaling_group",
)
OF_INSTANCES = ("describe_instances", "describe_spot_instance_requests")
TIMEOUT_SECONDS = 14.0  # two attempts of two and five seconds


def _running(world: World) -> Process:
    assert world.clock.running is not None
    return world.clock.running


class ModelAws(Aws):
    """AWS for one host; `metadata` is its instance id."""

    def __init__(self, region: str, metadata: str | None, *, world: World) -> None:
        self._world, self._instance = world, str(metadata)

    def preload(self, *services):
        """The model has no service models to load."""

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        world = self._world
        world.witness.issued(operation, arguments)
        _running(world).call()
        kind = world.fault_of(self._instance, service)
        if kind in {"timeout", "cut"}:
            _running(world).sleep(TIMEOUT_SECONDS)
            raise Unknown(f"{service} {operation}: AWS did not answer")
        if kind == "error" or (operation in OF_INSTANCES and self._is_about_a_lost_zone(arguments)):
            raise Unknown(f"{service} {operation}: AWS said InternalFailure")
        if kind == "empty" and operation.startswith("describe_"):
            lists = ("Reservations", "AutoScalingGroups", "AvailabilityZones", "SpotInstanceRequests")
            return {name: [] for name in lists}
        if kind == "empty" and operation.startswith(("get_", "put_", "batch_get_")):
            return {}
        extra = {"now": world.clock.now} if operation in TIMED else {}
        try:
            response = getattr(world.cloud, operation)(**arguments, **extra)
        except Refusal as refusal:
            if refusal.code == "ConditionalCheckFailedException":
                raise ConditionFailed("somebody else wrote first") from refusal
            if refusal.code in DENIALS:
                raise Denied(refusal.code) from refusal
            if refusal.code == "InvalidInstanceID.NotFound":
                world.witness.not_found(refusal.message.split("'")[1].split(", "))
                raise Unknown(f"{refusal.code}: {refusal.message}") from refusal
            assert NO_ACTION in refusal.message
            raise Unknown(refusal.message) from refusal
        world.witness.answered(operation, arguments, response)
        if kind == "lost":
            _running(world).sleep(TIMEOUT_SECONDS)
            raise Unknown(f"{service} {operation}: AWS did not answer")
        if operation == "get_parameter" and response["Parameter"]["Value"] == "absent":
            raise Absent("ParameterNotFound")
        return response

    def _is_about_a_lost_zone(self, arguments: Any) -> bool:
        """Return whether a call asks EC2 about a zone whose outage also affects the EC2 API."""
        world, wanted = self._world, selection(arguments)
        lost = [instance for instance in world.cloud.instances.values() if instance.zone in world.down]
        return world.blind and any(
            {instance.id, instance.address} & set(wanted["Values"]) for instance in lost
        )


class ModelEngine(Engine):
    """The engine of one host; `docker_host` is its instance id."""

    def __init__(self, docker_host: str, timeout: float = 5.0, *, world: World) -> None:
        self._world, self._host, self._timeout = world, world.hosts[docker_host], timeout

    def _ask(self, what: str, call: Callable[[Any], Any]) -> Any:
        process = _running(self._world)
        process.call()
        try:
            response = call(self._host)
        except EngineError as error:
            raise EngineRefused(what, error.status, str(error)) from error
        except EngineTimeout as timeout:
            process.sleep(timeout.seconds)
            raise Unknown(f"{what}: the engine did not answer") from timeout
        if self._host.lose_answer:
            self._host.lose_answer = False
            process.sleep(5.0)
            raise Unknown(f"{what}: the engine did not answer")
        return response

    def _post(self, what: str, path: str, body: Any, timeout: float, headers: Any = None) -> Any:
        return self._ask(what, lambda host: host.post(path, body))


class ModelObserver(Observer):
    """Tells the witness when a poll starts and ends."""

    witness: Any = None

    def poll(self, node_id: str) -> Snapshot:
        self.witness.begins()
        try:
            snapshot = super().poll(node_id)
            self.witness.polled(snapshot)
            return snapshot
        finally:
            self.witness.ends()


class ModelEvents:
    """Node events. The model sends none, so every poll waits for its timer."""

    def __init__(self, world: World, docker_host: str) -> None:
        self._world = world

    def __enter__(self) -> ModelEvents:
        return self

    def __exit__(self, *_: object) -> None: ...

    def wait(self, seconds: float) -> bool:
        if seconds > 0:
            self._world.clock.sleep(seconds)
        return False


class ModelMetadata:
    """The metadata service of one instance."""

    def __init__(self, world: World, instance: str) -> None:
        self._world, self.endpoint = world, instance

    def identity(self, deadline: Deadline) -> Any:
        return self._world.hosts[self.endpoint].identity

    def vpc(self) -> str:
        return "vpc-1"

    def must_terminate(self) -> bool:
        instance = self._world.cloud.instances[self.endpoint]
        return instance.lifecycle is not None and instance.lifecycle.startswith("Terminat")


def _ask_http(world: World, docker_host: str, path: str, timeout: float = 5.0) -> tuple[int, Any]:
    _running(world).call()
    host = world.hosts[docker_host]
    try:
        if path == "/info":
            return 200, host.info()
        return 200, host.inspect_node(path.rpartition("/")[2])
    except EngineError as error:
        return error.status, {"message": str(error)}


def _issued(world: World, certificate: Path) -> NodeCertificate | None:
    host = world.hosts[certificate.parent.name]
    if host.swarm is None:
        return None
    return NodeCertificate(host.swarm, "swarm-manager" if host.manages else "swarm-worker", str(host.node))


def _has_node(world: World, managers: Sequence[str], root: Path, node: str) -> bool:
    _running(world).call()
    return _leader_has_node(world, managers, root, node)


def _leader_has_node(world: World, managers: Sequence[str], root: Path, node: str) -> bool:
    host = world.hosts[root.parent.name]
    for other in world.hosts.values():
        if f"{other.address}:2377" in managers and world.connected(host, other):
            with suppress(EngineError):
                _, nodes, leader = other._led()
                if leader is not None:
                    return node in nodes
    raise Unknown("no manager has a leader")


def _stored_version(world: World, manager: str, root: Path, key: str, kind: str) -> int | None:
    host = world.hosts[root.parent.name]
    nodes, proof = world.swarms[host.swarm].nodes, world.swarms[host.swarm].proof
    versions = {("Node", node.id): node.version for node in nodes.values()}
    if proof:
        versions["Config", proof["ID"]] = proof["Version"]["Index"]
    for voter in nodes.values():
        if f"{voter.address}:2377" == manager and voter.raft and world.hear(host, voter):
            return versions.get((kind, key)) if voter.has_log else None
    raise Unknown(f"{manager}: timed out")


def _orphans(world: World, address: str, root: Path) -> dict[str, int]:
    host = world.hosts[root.parent.name]
    swarm = world.swarms[host.swarm]
    assert address == f"{host.address}:2377"
    if swarm.leader != host.node:
        raise Unknown("this manager is not the leader")
    return swarm.orphans


def _remove_member(world: World, address: str, root: Path, raft_id: int) -> None:
    orphans = _orphans(world, address, root)
    (node,) = (node for node in orphans if orphans[node] == raft_id)
    del orphans[node]


class InstantThread:
    """A fake thread that runs its target synchronously in `start`."""

    def __init__(self, target: Callable[[], None], *, daemon: bool) -> None:
        self.start = target

    def join(self, seconds: float) -> None: ...

    def is_alive(self) -> bool:
        return False


class ModelServiceRecord:
    """The file on a host's disk that names an instance in service; `path` begins with the instance."""

    def __init__(self, path: Path, *, world: World) -> None:
        self._host = world.hosts[path.parent.name]

    def names(self, instance: str) -> bool:
        return self._host.served

    def write(self, instance: str) -> None:
        self._host.served = True


def _powered(world: World, addresses: Sequence[str], seconds: float) -> tuple[str, ...]:
    host = world.running_host()
    reachable = {f"{other.address}:7946" for other in world.hosts.values() if world.connected(host, other)}
    return tuple(address for address in addresses if address in reachable)


def _fetch_inventories(world: World, addresses: Sequence[str]) -> list[FetchedPage]:
    host = world.running_host()
    reachable = {other.address: other for other in world.hosts.values() if world.connected(host, other)}
    world.witness.data.polled(world, addresses, reachable)
    return [
        FetchedPage(write_inventory(reachable[address].mounts).encode())
        if address in reachable
        else FetchedPage(trouble="timed out")
        for address in addresses
    ]


def _report_unexpected(world: World, error: Exception) -> str:
    """Fail the run for a violated invariant or a real bug, which the steward would otherwise contain."""
    if not isinstance(error, InjectedBug):
        process = _running(world)
        process.trouble = process.trouble or error
    return f"unexpected {type(error).__name__}"


def installed(world: World) -> ExitStack:
    """Patch the agent's modules with this world's gateways and clocks, until the stack is closed."""
    clock = world.clock
    backoff = partial(Backoff, sleep=clock.sleep, draw=lambda low, high: high)
    deadline = partial(Deadline, clock=clock.monotonic)
    aws, engine = partial(ModelAws, world=world), partial(ModelEngine, world=world)
    observer = type("Observer", (ModelObserver,), {"witness": world.witness})

    def new_context(user_data: Any, identity: Any, *rest: Any, **named: Any) -> JoinContext:
        skew = world.hosts[identity.instance].skew
        return JoinContext(user_data, identity, *rest, **named, wall=lambda: 1e9 + clock.now + skew)

    def nonce(size: int) -> str:
        world.nonces += 1
        return f"nonce{world.nonces}"

    stack = ExitStack()

    def use(module: Any, **names: Any) -> None:
        stack.enter_context(patch.multiple(module, **names))

    try:
        use(forced_engine, running_engine=lambda _: None)  # The model's engines have no PID file.
        use(
            join_main,
            Aws=aws,
            Engine=engine,
            JoinContext=new_context,
            Boot=partial(boot.Boot, clock=clock.monotonic),
            LaunchHook=partial(launch_hook.LaunchHook, clock=clock.monotonic),
            ServiceRecord=partial(ModelServiceRecord, world=world),
            answers=lambda docker: world.hosts[docker].image != "engine fails",
            read_certificate=partial(_issued, world),
            has_node=partial(_has_node, world),
            Backoff=backoff,
            Deadline=deadline,
        )
        for module in (boot, ingress_network, joining, launch_hook):
            use(module, Backoff=backoff, Deadline=deadline)
        use(joining, listening=lambda addresses, *_: addresses)
        use(leader_watch, LEADERLESS_SECONDS=1e9)  # the model has no `cluster recover`
        use(observe, powered=partial(_powered, world))
        use(
            check_voters,
            has_node=partial(_leader_has_node, world),
            stored_version=partial(_stored_version, world),
            Thread=InstantThread,
        )
        use(orphaned_voters, read_raft_ids=partial(_orphans, world))
        use(leader, remove_member=partial(_remove_member, world))
        use(failures, _describe_unexpected=partial(_report_unexpected, world))
        use(init_claim, secrets=SimpleNamespace(token_hex=nonce))
        use(dissolve_without_leader, Aws=aws)
        use(handover_witness, Aws=aws, Engine=engine)
        use(
            leader,
            Aws=aws,
            Engine=engine,
            Observer=partial(observer, clock=clock.monotonic, wall_clock=lambda: 1e9 + clock.now),
            Applier=partial(leader.Applier, clock=clock.monotonic),
            ServiceEvents=partial(ModelEvents, world),
            ServiceScaler=partial(leader.ServiceScaler, clock=clock.monotonic),
            InventoryCollector=partial(
                leader.InventoryCollector,
                clock=clock.monotonic,
                fetch=partial(_fetch_inventories, world),
                spawn=lambda work: _running(world).run_thread(work),
            ),
            Reporter=partial(leader.Reporter, clock=clock.monotonic),
            time=SimpleNamespace(monotonic=clock.monotonic, sleep=clock.sleep, time=lambda: 1e9 + clock.now),
        )
        use(promote_and_demote, HOLD_SECONDS=world.hold)
        use(
            follower,
            ask=partial(_ask_http, world),
            answers=lambda docker: world.hosts[docker].image != "engine fails",
            NodeEvents=partial(ModelEvents, world),
            random=SimpleNamespace(uniform=lambda low, high: (low + high) / 2),
        )
    except BaseException:
        stack.close()
        raise
    return stack
