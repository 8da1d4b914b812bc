"""Hypothesis applies any events to a cluster in any order, after which the cluster must become healthy."""

from __future__ import annotations

from typing import Any

from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, precondition, rule

from .cloud import ZONES
from .raft import NEW_ENGINE
from .traces import heal, new_world
from .world import World

LAYOUTS = ((2, 2, 1), (1, 1, 1), (3,), (1,))
ANYWHERE = ("leader", "owner", "worker", *(f"manager-{zone}-{n}" for zone in ZONES for n in (1, 2, 3)))
SKEWS = st.sampled_from([(0.0,), (0.0, 3600.0, -3600.0), (3600.0, 0.0), (-3600.0, 0.0, 0.0)])
SERVICES = st.sampled_from(["*", "dynamodb", "ec2", "autoscaling", "ssm"])
KINDS = st.sampled_from(["error", "timeout", "lost", "empty"])
UNITS = st.sampled_from(["join", "steward"])
PAUSES = st.sampled_from([15.0, 1.0, 2.5, 6.0, 60.0, 0.3, 130.0, 320.0])
THEN = st.sampled_from([2.5, 0.0, 0.5, 12.0, 25.0, 150.0])
BIRTHS = st.sampled_from(["whole", "whole", "fresh", "without a parameter", "answers are lost"])
MISTAKES = st.sampled_from(
    [
        "lose claim",
        "promote by hand",
        "demote by hand",
        "remove by hand",
        "drain by hand",
        "leave by hand",
        "lose labels",
        "mislabel",
        "detach",
        "empty slot",
        "lose table",
        "join again",
    ]
)
SHUTDOWNS = st.sampled_from([0.0, 3.0, 20.0])
CODES = st.sampled_from(["marked-for-termination", "instance-terminated-no-capacity"])
WORDS = (
    ("join", "claimed swarm initialization"),
    ("join", "swarm created"),
    ("join", "is ready to be joined"),
    ("join", "joined swarm"),
    ("steward", "is the leader"),
    ("steward", "promote"),
    ("steward", "demote"),
)


class Life(RuleBasedStateMachine):
    """Each rule is one event in the world, so that a run can be recorded as a trace."""

    world: World

    def do(self, **event: Any) -> None:
        self.world.do(**event)

    @initialize(
        layout=st.sampled_from(LAYOUTS),
        workers=st.integers(0, 2),
        skews=SKEWS,
        reuse=st.booleans(),
        linger=st.booleans(),
        blind=st.booleans(),
        spot=st.booleans(),
        schedulable=st.booleans(),
        deregistration=st.sampled_from([0.0, 0.0, 40.0, 300.0]),
        birth=BIRTHS,
    )
    def begin(self, layout: tuple[int, ...], birth: str, **more: Any) -> None:
        self.kind = {"layout": layout, "survive": "zone" if len(layout) > 1 else "none", **more}
        # Only a group that retains its instances can keep a manager's disk. It would also retain a manager
        # that dies while it creates the swarm, which needs an operator, so these worlds begin healthy.
        self.kind["retain"] = more["schedulable"]
        birth = "whole" if more["schedulable"] else birth
        self.world = new_world(self.kind)
        if birth == "without a parameter":
            self.do(do="fault", service="ssm", kind="error")
        if birth == "answers are lost":
            self.do(do="fault", service="dynamodb", kind="lost")
        self.do(do="launch")
        self.do(**({"do": "expect whole"} if birth == "whole" else {"do": "wait", "seconds": 2.5}))

    def _where(self, data: st.DataObject) -> str:
        present = [place for place in ANYWHERE if self.world.in_slot(place) is not None]
        return data.draw(st.sampled_from(present or ["leader"]), label="where")

    def _then(self, seconds: float) -> None:
        if seconds:
            self.do(do="wait", seconds=seconds)

    @rule(seconds=PAUSES)
    def time_passes(self, seconds: float) -> None:
        self.do(do="wait", seconds=seconds)

    @rule(data=st.data(), unit=UNITS, calls=st.integers(0, 12), freeze=st.booleans())
    def a_process_runs_up_to_some_call(
        self, data: st.DataObject, unit: str, calls: int, freeze: bool
    ) -> None:
        where = self._where(data)
        self.do(do="step", unit=unit, where=where, calls=calls)
        if freeze:
            self.do(do="freeze", unit=unit, where=where)

    @rule()
    def all_go_on(self) -> None:
        self.do(do="thaw")

    @rule(data=st.data(), unit=UNITS, then=THEN)
    def a_process_is_killed(self, data: st.DataObject, unit: str, then: float) -> None:
        self.do(do="kill", unit=unit, where=self._where(data))
        self._then(then)

    @rule(word=st.sampled_from(WORDS))
    def a_process_is_killed_after_a_step(self, word: tuple[str, str]) -> None:
        self.do(do="kill when", unit=word[0], says=word[1])

    @rule(data=st.data(), then=THEN, shutdown=SHUTDOWNS, even_the_last=st.sampled_from([False] * 20 + [True]))
    def an_instance_is_terminated(
        self, data: st.DataObject, then: float, shutdown: float, even_the_last: bool
    ) -> None:
        where = self._where(data)
        if even_the_last or not self._is_needed(where):
            self.do(do="terminate", where=where, shutdown=shutdown)
            self._then(then)

    @rule(then=THEN)
    def the_leader_is_terminated(self, then: float) -> None:
        if not self._is_needed("leader"):
            self.do(do="terminate", where="leader")
            self._then(then)

    @precondition(lambda self: self.world.cluster() is None)
    @rule(then=THEN)
    def the_owner_of_the_claim_is_terminated(self, then: float) -> None:
        self.do(do="terminate", where="owner")
        self._then(then)

    def _is_needed(self, where: str) -> bool:
        """Return whether quorum would be permanently lost without this host."""
        host, swarm = self.world.in_slot(where), self.world.cluster()
        if host is None or swarm is None:
            return False
        survivors = [
            n
            for n in swarm.members()
            if self.world.host_of(n)
            and not self.world.cloud.instances[n.instance].ended
            and n.instance != host.instance
        ]
        return len(survivors) < swarm.majority

    @rule(data=st.data(), then=THEN)
    def a_group_ends_an_instance(self, data: st.DataObject, then: float) -> None:
        self.do(do="end in order", where=self._where(data))
        self._then(then)

    @rule(roll=st.booleans(), then=THEN)
    def a_newer_engine_is_published(self, roll: bool, then: float) -> None:
        self.do(do="engine", version=NEW_ENGINE)
        if roll:
            self.do(do="roll managers")
        self._then(then)

    @precondition(lambda self: self.world.spot and self.world.in_slot("worker"))
    @rule(code=CODES, then=THEN)
    def a_spot_instance_is_interrupted(self, code: str, then: float) -> None:
        self.do(do="interrupt", where="worker", code=code)
        self._then(then)

    @rule(zone=st.sampled_from(ZONES), then=THEN)
    def a_zone_goes_down(self, zone: str, then: float) -> None:
        self.do(do="zone down", zone=zone)
        self._then(then)

    @rule(zone=st.sampled_from(ZONES), aws=st.booleans(), then=THEN)
    def a_zone_is_cut_off(self, zone: str, aws: bool, then: float) -> None:
        self.do(do="zone partition", zone=zone, aws=aws)
        self._then(then)

    @rule(then=THEN)
    def the_zone_of_the_leader_is_cut_off(self, then: float) -> None:
        host = self.world.in_slot("leader")
        if host is not None:
            self.do(do="zone partition", zone=host.zone)
            self._then(then)

    @precondition(lambda self: self.world.down or self.world.cut)
    @rule(data=st.data())
    def a_zone_comes_back(self, data: st.DataObject) -> None:
        zones = sorted({*self.world.down, *self.world.cut})
        self.do(do="zone up", zone=data.draw(st.sampled_from(zones)))

    @precondition(lambda self: self.world.down or self.world.cut)
    @rule(seconds=PAUSES)
    def all_zones_come_back(self, seconds: float) -> None:
        for zone in sorted({*self.world.down, *self.world.cut}):
            self.do(do="zone up", zone=zone)
        self.do(do="wait", seconds=seconds)

    @rule(data=st.data(), then=THEN)
    def a_host_stops(self, data: st.DataObject, then: float) -> None:
        self.do(do="host stop", where=self._where(data))
        self._then(then)

    @rule()
    def stopped_hosts_start(self) -> None:
        self.do(do="hosts start")

    @rule(data=st.data(), service=SERVICES, kind=KINDS, everywhere=st.booleans(), then=THEN)
    def aws_goes_wrong(
        self, data: st.DataObject, service: str, kind: str, everywhere: bool, then: float
    ) -> None:
        where = {} if everywhere else {"where": self._where(data)}
        self.do(do="fault", service=service, kind=kind, **where)
        self._then(then)

    @precondition(lambda self: self.world.faults)
    @rule(seconds=PAUSES)
    def aws_is_well(self, seconds: float) -> None:
        self.do(do="well")
        self.do(do="wait", seconds=seconds)

    @rule(data=st.data())
    def an_engine_loses_an_answer(self, data: st.DataObject) -> None:
        self.do(do="lose answer", where=self._where(data))

    @precondition(lambda self: not self.world.swarms)
    @rule()
    def the_power_goes_in_the_middle_of_an_init(self) -> None:
        self.do(do="cut init")

    @rule()
    def ec2_forgets_the_dead(self) -> None:
        self.do(do="forget")

    @rule(workers=st.integers(0, 3), then=THEN)
    def a_pool_is_scaled(self, workers: int, then: float) -> None:
        if not self.world.destroyed:
            self.do(do="scale", workers=workers)
            self._then(then)

    @precondition(lambda self: len(self.world.zones) == 3)
    @rule(layout=st.sampled_from([(1, 1, 1), (2, 2, 1), (2, 1, 2), (3, 2, 2)]), then=THEN)
    def the_layout_changes(self, layout: tuple[int, ...], then: float) -> None:
        """Plan other slots. Each layout survives the loss of a zone: settings refuse a plan that does not."""
        if not self.world.destroyed:
            self.do(do="plan", layout=layout)
            self._then(then)

    @rule(really=st.sampled_from([False] * 5 + [True]), then=THEN)
    def the_cluster_is_destroyed(self, really: bool, then: float) -> None:
        if really:
            self.do(do="destroy")
            self._then(then)

    @precondition(lambda self: self.world.cluster() is not None)
    @rule(replicas=st.integers(1, 5))
    def a_service_is_deployed(self, replicas: int) -> None:
        self.do(do="deploy", replicas=replicas)

    @precondition(lambda self: self.world.in_slot("worker"))
    @rule(kind=st.sampled_from(["drain", "drain", "undrain"]), then=THEN)
    def an_operator_asks_for_a_change(self, kind: str, then: float) -> None:
        self.do(do="ask", kind=kind, where="worker")
        self._then(then)

    @precondition(lambda self: any(self.world.services.values()))
    @rule()
    def a_service_is_removed(self) -> None:
        self.do(do="remove service")

    @rule(listing=st.sampled_from(["services", "tasks"]), kind=st.sampled_from(["error", "timeout", "bug"]))
    def the_workload_cannot_be_read(self, listing: str, kind: str) -> None:
        self.do(do="workload fault", listing=listing, kind=kind)

    @precondition(lambda self: self.world.in_slot("worker"))
    @rule(event=st.sampled_from(["write volume", "protect"]), then=THEN)
    def a_worker_gets_data_or_protection(self, event: str, then: float) -> None:
        self.do(do=event, where="worker")
        self._then(then)

    @precondition(lambda self: self.world.schedulable)
    @rule(data=st.data(), event=st.sampled_from(["write volume", "protect"]), ends=st.booleans(), then=THEN)
    def a_manager_gets_data_or_protection(
        self, data: st.DataObject, event: str, ends: bool, then: float
    ) -> None:
        where = self._where(data)
        self.do(do=event, where=where)
        if ends:
            self.do(do="end in order", where=where)
        self._then(then)

    @rule(seconds=PAUSES)
    def the_workers_are_cut_off(self, seconds: float) -> None:
        self.do(do="cut off workers")
        self._then(seconds)

    @rule()
    def a_check_is_abandoned(self) -> None:
        self.do(do="check", where="worker")

    @rule()
    def the_request_is_cancelled(self) -> None:
        self.do(do="cancel")

    @precondition(lambda self: self.world.cluster() is not None)
    @rule(data=st.data(), mistake=MISTAKES, then=THEN)
    def an_operator_errs(self, data: st.DataObject, mistake: str, then: float) -> None:
        more = {} if mistake in {"lose claim", "lose table"} else {"where": self._where(data)}
        if mistake == "leave by hand" and self._is_needed(more["where"]):
            return
        if mistake == "mislabel":
            more["slot"] = data.draw(st.sampled_from(sorted(self.world.slots)), label="slot")
        self.do(do=mistake, **more)
        self._then(then)

    @rule()
    def the_token_is_rotated(self) -> None:
        self.do(do="rotate")

    def teardown(self) -> None:
        if not hasattr(self, "world"):
            return
        try:
            if not self.world.broken:
                heal(self.world)
        finally:
            self.world.close()
