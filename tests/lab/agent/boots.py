"""Boots five managers under kills and faults that are drawn from a seed, and checks that one swarm forms.

What operators do to it by mistake afterwards is drawn from the same seed.
"""

from __future__ import annotations

import random
import re
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import QuorateError
from quorate_lab.hosts.states import HostState

from ..waiting import eventually
from .cluster import BackgroundLoop, Cluster, MemberWatch
from .manual_layout import CLUSTER
from .mistakes import PATIENCE as MISTAKE_PATIENCE
from .mistakes import Mistake, draw_mistakes, make

PATIENCE = 300.0
LOOK = 0.05
STEPS = {
    "join": ("waiting for", "trying again", "joined swarm", "launch hook"),
    "steward": ("started on", "is a follower"),
}
ONES_STEPS = {
    "join": ("claimed swarm initialization", "swarm created", "is ready to be joined"),
    "steward": (" is the leader", "started: this node", "label", "promote", "publish addresses"),
}
"""What an agent says as soon as it has begun or done a step: the kill comes then, or a little later. STEPS
are said on every manager, ONES_STEPS by one at a time."""

READS = ("dynamodb:GetItem", "ssm:GetParameter", "ec2:Describe*", "autoscaling:Describe*")
WRITES = ("dynamodb:PutItem", "ssm:PutParameter")
SERVICES = ("*", "dynamodb:*", "ssm:*", "ec2:*", "autoscaling:*")
SWARM_IS_MADE = "swarm created"
SWARM_NAMED = re.compile(r"swarm (\w+) is ready to be joined|(?:joined|membership in) swarm (\w+)")


@dataclass(frozen=True)
class Kill:
    """Kills a unit on the manager in a slot, or on whichever manager logs `says` where `slot` is None.

    `after` counts the seconds from that line in the log; from the launch where `says` is empty.
    """

    unit: str
    slot: int | None
    says: str
    after: float


@dataclass(frozen=True)
class AwsTrouble:
    """Makes AWS fail in one way from `start` to `end`, in seconds after the launch."""

    start: float
    end: float
    fault: tuple[tuple[str, Any], ...]


@dataclass(frozen=True)
class BootScenario:
    """Lists the kills and faults of one boot; a seed always draws the same.

    The claim's owner is struck between its claim and READY, before its init of the swarm or `after_init`.
    `owner` says how: `join` is killed, its host loses its `power` and boots again, or its instance has
    to `end`.
    """

    seed: int
    owner: str
    after_init: bool
    kills: tuple[Kill, ...]
    troubles: tuple[AwsTrouble, ...]
    mistakes: tuple[Mistake, ...]

    def __str__(self) -> str:
        step = "it has made the swarm" if self.after_init else "its claim"
        lines = [f"seed {self.seed}: the owner's {self.owner} ends after {step}"]
        lines += [f"  {kill}" for kill in self.kills]
        lines += [
            f"  {one.start:.1f}-{one.end:.1f} s " + " ".join(f"{k}={v}" for k, v in one.fault)
            for one in self.troubles
        ]
        return "\n".join([*lines, *(f"  {mistake}" for mistake in self.mistakes)])


def draw_scenario(seed: int) -> BootScenario:
    draw = random.Random(seed)
    kills = []
    for unit, everyones in STEPS.items():
        for _ in range(draw.randint(1, 4)):
            says = draw.choice(("", *everyones, *ONES_STEPS[unit]))
            slot = None if says in ONES_STEPS[unit] else draw.randrange(5)
            after = draw.choice((0.0, draw.uniform(0, 0.8))) if says else draw.uniform(1, 9)
            kills.append(Kill(unit, slot, says, round(after, 2)))
    return BootScenario(
        seed,
        owner=draw.choice(("join", "power", "end")),
        after_init=draw.choice((False, True)),
        kills=tuple(kills),
        troubles=tuple(_trouble(draw) for _ in range(draw.randint(1, 3))),
        mistakes=draw_mistakes(draw),
    )


def _trouble(draw: random.Random) -> AwsTrouble:
    start = draw.uniform(0, 5)
    kind = draw.choice(("error", "throttle", "latency", "empty", "cut"))
    # An empty answer to a call that has none by its nature would be a lie that nobody can see.
    action = draw.choice((*READS, *WRITES) if kind == "empty" else (*SERVICES, *READS, *WRITES))
    fault: dict[str, Any] = {"kind": kind, "action": action, "probability": draw.choice((0.3, 0.7, 1.0))}
    if kind == "latency":
        fault["seconds"] = draw.choice((0.3, 1.5, 6.0))  # an agent waits for five
    return AwsTrouble(round(start, 1), round(start + draw.uniform(1, 4), 1), tuple(fault.items()))


@dataclass
class Boots:
    """Runs one boot after the other in one lab; in between everything is ended and forgotten.

    `with_mistakes`: there is a worker, too, and operators make mistakes once the cluster is whole.
    """

    cluster: Cluster
    with_mistakes: bool = False
    events: list[str] = field(default_factory=list)
    _began: float = 0.0

    def prepare(self) -> None:
        self.cluster.layout.pools = {"general": 1} if self.with_mistakes else {}
        self.cluster.layout.write_plan()

    # One boot

    def run(self, seed: int) -> float:
        """Boots once and returns the seconds after the reset; a failure shows events, nodes and logs."""
        began = time.monotonic()
        self.cluster.reset()
        self.events, self._began = [], time.monotonic()
        self._say(f"reset in {self._began - began:.1f} s")
        try:
            self._boot(draw_scenario(seed))
        except AssertionError as broken:
            raise AssertionError(f"{broken}\n{self.account(seed)}") from None
        return time.monotonic() - self._began

    def _boot(self, scenario: BootScenario) -> None:
        cluster = self.cluster
        hold = cluster.fault("error", action="ssm:PutParameter")  # no READY until the owner was struck
        with MemberWatch(cluster) as watch:
            with self._befalling(scenario, hold) as strikes:
                cluster.layout.launch()
                self._say("launched")
                eventually(lambda: strikes.check() and self.is_whole(), PATIENCE)
                self._say("whole")
            cluster.end_faults()
            for mistake in scenario.mistakes if self.with_mistakes else ():
                self._say(str(mistake))
                make(mistake, cluster)
                eventually(self.is_whole, MISTAKE_PATIENCE)
                self._say("whole again")
        assert watch.lost_quorum == [], watch.lost_quorum
        claim = cluster.layout.item("claim") or {}
        ids = cluster.cluster_ids() | {a or b for a, b in SWARM_NAMED.findall(cluster.said("join"))}
        assert ids == {claim["cluster_id"]["S"]}, ids
        assert len(cluster.nodes()) == 5 + sum(cluster.layout.pools.values())
        said = cluster.said("join") + cluster.said("steward")
        for word in ("Traceback", "join: failed: ", "SWMTKN"):
            assert word not in said, f"an agent said {word!r}"
        assert any("owner" in event for event in self.events), "the claim's owner was never struck"

    def is_whole(self) -> bool:
        """Says whether five members stand as planned, all in service, and the claim names all of them."""
        layout = self.cluster.layout
        if not self.cluster.is_whole():
            return False
        states = [s for slot, _ in layout.slots() for s in layout.instances(f"{CLUSTER}-{slot}").values()]
        named = {one["S"] for one in (layout.item("claim") or {}).get("addresses", {}).get("L", [])}
        members = {f"{node.address}:2377" for node in self.cluster.members()}
        return states == ["InService"] * 5 and named == members

    # What befalls it

    def _befalling(self, scenario: BootScenario, hold: int) -> BackgroundLoop:
        blows: list[Callable[[], bool]] = [
            *(self._killing(kill) for kill in scenario.kills),
            *(self._troubling(trouble) for trouble in scenario.troubles),
            self._striking_the_owner(scenario, hold),
        ]

        def strike() -> None:
            blows[:] = [blow for blow in blows if not blow()]

        return BackgroundLoop(strike, LOOK)

    def _killing(self, kill: Kill) -> Callable[[], bool]:
        """Returns a function that strikes when its time has come; it is called until it returns True."""
        due = None if kill.says else self._began + kill.after
        victim: HostState | None = None

        def blow() -> bool:
            nonlocal due, victim
            if due is None:
                victim = next(filter(self._has_said(kill), self._in(kill.slot)), None)
                due = time.monotonic() + kill.after if victim is not None else None
            if due is None or time.monotonic() < due:
                return False
            hosts = self._in(kill.slot) if victim is None else [victim]
            if not any(self.cluster.kill(host, kill.unit) for host in hosts):
                return victim is not None and kill.unit == "join"  # it has ended by itself
            self._say(f"kill -9 {kill.unit} on {hosts[0].name}, after {kill.says or 'a while'!r}")
            return True

        return blow

    def _troubling(self, trouble: AwsTrouble) -> Callable[[], bool]:
        number: int | None = None

        def blow() -> bool:
            nonlocal number
            now = time.monotonic() - self._began
            if number is None and now >= trouble.start:
                number = self.cluster.fault(**dict(trouble.fault))
                self._say(f"AWS: {dict(trouble.fault)}")
            if number is None or now < trouble.end:
                return False
            self.cluster.end_fault(number)
            self._say(f"AWS: well again, {dict(trouble.fault)}")
            return True

        return blow

    def _striking_the_owner(self, scenario: BootScenario, hold: int) -> Callable[[], bool]:
        struck = False

        def blow() -> bool:
            nonlocal struck
            claim = self.cluster.layout.item("claim")
            if claim is None or claim["state"]["S"] != "CREATING":
                return False
            owner = claim["owner"]["S"]
            if not struck:
                said = self.cluster.log(owner, "join")
                due = not scenario.after_init or SWARM_IS_MADE in said
                struck = due and self._strike(scenario.owner, owner)
                return False
            if scenario.owner == "end" and owner in {host.instance_id for host in self.cluster.lab.hosts()}:
                return False
            if scenario.owner == "end" and not self._age(claim):
                return False
            self.cluster.end_fault(hold)
            self._say("READY may be written")
            return True

        return blow

    def _strike(self, how: str, owner: str) -> bool:
        host = self.cluster.lab.host(owner)
        if how == "join" and not self.cluster.kill(host, "join"):
            return False
        if how == "power":
            self.cluster.lab.switches.host_kill(owner)
            self.cluster.lab.switches.host_start(owner)
        if how == "end":
            self.cluster.terminate(owner)
        self._say(f"the owner, {host.name}: its {how} ends")
        return True

    def _age(self, claim: dict[str, Any]) -> bool:
        """Lets the claim expire now; says whether it did.

        Its owner's last write may have been under way when it ended, and then the claim has another nonce.
        """
        table = self.cluster.layout.aws("dynamodb")
        try:
            table.put_item(
                TableName=CLUSTER,
                Item=claim | {"expiry": {"N": "1"}},
                ConditionExpression="nonce = :nonce",
                ExpressionAttributeValues={":nonce": claim["nonce"]},
            )
        except table.exceptions.ConditionalCheckFailedException:
            return False
        return True

    def _has_said(self, kill: Kill) -> Callable[[HostState], bool]:
        return lambda host: kill.says in self.cluster.log(host.instance_id, kill.unit)

    def _in(self, slot: int | None) -> list[HostState]:
        """Returns the newest host of a slot, if there is one; every manager for None."""
        managers = self.cluster.managers()
        if slot is None:
            return managers
        name, zone = self.cluster.layout.slots()[slot]
        there = [host for host in managers if host.zone == zone]
        newest = list(self.cluster.layout.instances(f"{CLUSTER}-{name}"))[-1:] if there else []
        return [host for host in there if host.instance_id in newest]

    # Reports

    def _say(self, event: str) -> None:
        self.events.append(f"{time.monotonic() - self._began:6.2f}  {event}")

    @property
    def summary(self) -> str:
        """Counts what happened, as in `the owner's power ended, 5 kills, 2 times trouble with AWS`."""
        counted = [sum(word in event for event in self.events) for word in ("kill -9", "AWS: {")]
        owner = next((event.split()[-2] for event in self.events if "the owner" in event), "nothing")
        mistakes = [event.partition("mistake: ")[2] for event in self.events if "mistake: " in event]
        said = f"the owner's {owner} ended, {counted[0]} kills, {counted[1]} times trouble with AWS"
        return "; ".join([said, *mistakes])

    def account(self, seed: int) -> str:
        """Returns scenario, events and final state, and the agents' logs in the order of time."""
        names = self.cluster.lab.names
        lines = []
        for log in (*names.hosts.glob("*/log/*.log"), *names.logs.glob("i-*/*.log")):
            instance = next(part for part in log.parts if part.startswith("i-"))
            if log.stem in STEPS:
                lines += [
                    line[11:].replace(f" {log.stem}:", f" {instance[-5:]} {log.stem}:", 1)
                    for line in log.read_text(errors="replace").splitlines()
                ]
        parts = [
            "what was to befall it:",
            str(draw_scenario(seed)),
            "what did, in seconds:",
            *self.events,
            "the claim:",
        ]
        with suppress(QuorateError, OSError):
            parts += [str(self.cluster.layout.item("claim")), "the nodes:", *map(str, self.cluster.nodes())]
        return "\n".join([*parts, "what the agents said:", *sorted(lines)])
