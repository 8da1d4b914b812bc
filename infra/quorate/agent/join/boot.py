"""The steps of a boot, in their order, and what a node says that cannot go on: no leader, a locked engine."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import assert_never

from quorate.agent.join.cluster_id_check import NodeCertificate
from quorate.agent.join.context import JoinContext
from quorate.agent.join.evidence import evidence_of_swarm
from quorate.agent.join.founding import Founding
from quorate.agent.join.init_claim import ClaimAction, ClaimWatch, OwnerState, new_claim, next_action
from quorate.agent.join.joining import Joining, OutOfReach
from quorate.agent.join.launch_hook import LaunchHook
from quorate.contract.plan import Plan
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Failed, QuorateError, Unknown
from quorate.swarm.docker.client import EngineRefused, Membership
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.snapshot import Claim, Group

JOIN_SECONDS = 480.0  # more than a claim's time, less than the launch hook's
END_SECONDS = 10.0  # between two looks whether the cluster is to end
LOOKUP_SECONDS = 5.0  # between two questions whether the swarm still has this node
RECOVERY_HINT = (
    "Nobody will make a second swarm. Start the instances of its managers again until a majority answers, "
    "or restore one from a backup"
)


@dataclass
class Boot:
    """One boot of one node.

    `release_hook` completes this instance's termination hook if the whole cluster is to end, and returns
    whether it did.
    """

    context: JoinContext
    hook: LaunchHook
    release_hook: Callable[[], bool] = lambda: False
    clock: Callable[[], float] = time.monotonic
    deadline: Deadline = field(default_factory=lambda: Deadline(JOIN_SECONDS))

    def __post_init__(self) -> None:
        self._watch = ClaimWatch()
        self._end_asked_at = self._looked_up_at = self.clock()
        self._resumes = False
        self._founding = Founding(self.context)
        self._joining = Joining(self.context)

    def become_member(self) -> None:
        """Go from whatever this boot finds to a verified member; Failed says why that cannot be."""
        certificate = self._former_certificate()
        if certificate is None or not self._resume_membership(certificate):
            self._retry_until(
                lambda: self.step(self.context.table.read_claim()), "the claim did not become READY"
            )

    def give_up(self, reason: str) -> None:
        """Abandon the launch hook, unless this node may be a member: AWS would end that without its leaving.

        The leader completes the hook of a member that it has labelled.
        """
        if self._may_be_member():
            self.context.journal.say(f"launch hook not abandoned, as this node may be a member: {reason}")
        else:
            self.hook.abandon(reason)

    def _may_be_member(self) -> bool:
        """Say whether the cluster's swarm may count on this node; what does not answer may do so."""
        try:
            certificate = self.context.certificate()
            if certificate is None or self.context.engine.membership().state == "inactive":
                return False
            claim = self.context.table.read_claim()
        except QuorateError:
            return True
        return claim is None or certificate.is_from(claim)

    def _former_certificate(self) -> NodeCertificate | None:
        """Return the certificate of a membership from before this boot; None on a fresh node.

        An engine that is pending with a certificate is a member that waits for its managers: it must never
        be made to leave, as a manager's copy of the cluster is on its disk. Without one it is the remains
        of a join that was cut short.
        """
        certificate = self.context.certificate()
        state = ""

        def ask() -> bool:
            nonlocal state
            state = self.context.engine.membership().state
            return True

        # A member's engine asks the leader before it answers, so it is waited for as long as its swarm is.
        self._retry_until(ask, "the engine did not answer", patient=certificate is not None)
        return None if state == "inactive" else certificate

    def _resume_membership(self, certificate: NodeCertificate) -> bool:
        """Wait until the former membership is active; False if it has ended, and the node may join anew."""
        left, self._resumes = False, True
        engine, journal = self.context.engine, self.context.journal

        def step(claim: Claim | None) -> bool:
            nonlocal left
            if claim is not None and not claim.ready and claim.owner == self.context.identity.instance:
                # An earlier run of this boot was killed while it created the swarm.
                return self._create_swarm(claim)
            self._check_cluster(certificate, claim)
            membership = engine.membership()
            if membership.active:
                journal.say(f"back in swarm {certificate.cluster_id}")
                return True
            ended = self._ended_membership(certificate, membership, claim)
            if ended:
                journal.say(f"{ended}: leaving, to join anew")
                engine.leave()
                left = True
                return True
            self._wait_with_reason(certificate, membership)
            return False

        # Nothing takes the place of a member whose hook is done, and no steward runs before this ends: it
        # waits for AWS and engine for as long as they need.
        self._retry_until(
            lambda: step(self.context.table.read_claim()), "the claim was not read", patient=True
        )
        self._resumes = False
        return not left

    def _ended_membership(
        self, certificate: NodeCertificate, membership: Membership, claim: Claim | None
    ) -> str:
        """Say why the swarm goes on without the disk's membership; empty if that may still come back."""
        manager = certificate.role == "swarm-manager"
        if membership.state == "error" and not manager:
            # A worker's disk holds nothing of the cluster, so it may join as a new node.
            return f"the engine cannot go on as a worker ({membership.error})"
        if claim is None or self.clock() - self._looked_up_at < LOOKUP_SECONDS:
            return ""
        self._looked_up_at = self.clock()
        try:
            own = f"{self.context.identity.address}:"
            others = [one for one in claim.addresses if not one.startswith(own)]
            if self.context.has_node(others, certificate.node_id):
                return ""
        except Unknown:
            # No leader, or no way to it: then this disk may hold the last copy of the cluster.
            return ""
        if manager:
            # A leader has committed without it that it is no member: its copy of the cluster is worthless. It
            # joins as every node does, and is promoted only if its group still lists it: for a slot that has
            # left the plan, AWS ends the instance.
            self._check_slot()
        return f"node {certificate.node_id} was removed from the swarm"

    def _wait_with_reason(self, certificate: NodeCertificate, membership: Membership) -> None:
        """Wait for what the engine lacks, and say what that is."""
        if membership.state == "locked":
            self._wait(
                "engine",
                "the engine is locked, as the swarm has autolock: run `docker swarm unlock` on this node, "
                "with the key that `docker swarm unlock-key` shows on a manager",
            )
        elif membership.state == "error":
            self._wait(
                "engine",
                f"this manager cannot go on: {membership.error}. Where the others have a quorum, terminate "
                f"its instance, and its group launches another",
            )
        else:
            self._wait_for_leader(f"the engine is {membership.state} {membership.error}".strip())

    def _check_cluster(self, certificate: NodeCertificate, claim: Claim | None) -> None:
        """Compare the swarm of the disk's membership with the table's.

        Raises Failed if this is not the cluster's node, and Unknown if it is and the claim is wrong.
        """
        if certificate.is_from(claim):
            return
        table = self.context.user_data.table
        known = "has no claim" if claim is None else f"names {claim.cluster_id or 'none yet'}"
        trouble = f"this node's disk is a member of swarm {certificate.cluster_id}, and table {table} {known}"
        if claim is None and self.hook.was_completed:
            # This instance was verified once. A steward writes a lost claim again, and runs after this boot:
            # if every manager were to wait for the claim, nobody would write it.
            self.context.journal.say_once("claim", f"{trouble}: the leader writes it again")
            return
        if claim is None or self.hook.was_completed:
            raise Unknown(f"{trouble}. Nothing is changed until the claim names this node's swarm")
        raise Failed(f"{trouble}. Nothing was changed: look whether the disk comes from another cluster")

    def step(self, claim: Claim | None) -> bool:
        """Take one step of a fresh node; return whether it is a member. `claim` may be an old answer."""
        if claim is not None and claim.ready:
            return self._join(claim)
        if not self.context.user_data.manages:
            # A worker has no part in creating the swarm.
            self.context.journal.say_once("claim", "waiting for the managers to make the swarm")
            self.hook.heartbeat()
            return False
        return self._advance(claim)

    def _advance(self, claim: Claim | None) -> bool:
        """Take one step of a manager towards READY; return whether this node has created the swarm."""
        me, wall, table, journal = (
            self.context.identity.instance,
            self.context.wall(),
            self.context.table,
            self.context.journal,
        )
        if claim is None:
            return self._may_found() and self._claim_init()
        watched = self._watch.seconds(claim, self.clock())
        action = next_action(claim, me, wall, watched)
        if action is ClaimAction.ASK:
            action = next_action(claim, me, wall, watched, self._owner_state(claim.owner))
        match action:
            case ClaimAction.CREATE_SWARM:
                return self._create_swarm(claim)
            case ClaimAction.TAKE_OVER:
                self._check_slot()
                mine = new_claim(me, wall)
                if not table.replace_claim(claim.nonce, mine):
                    # Another manager was quicker, or the owner has renewed it after all.
                    return False
                journal.say(f"took over the claim of {claim.owner}, which EC2 says is gone")
                return self._create_swarm(mine)
            case ClaimAction.WAIT | ClaimAction.ASK | ClaimAction.JOIN:
                journal.say_once("claim", f"waiting for {claim.owner}, which makes the swarm")
                return False
            case _:
                assert_never(action)

    def _claim_init(self) -> bool:
        """Claim the init and create the swarm; False if another manager was quicker."""
        mine = new_claim(self.context.identity.instance, self.context.wall())
        if not self.context.table.create_claim(mine):
            return False
        self.context.journal.say("claimed the cluster's only init")
        return self._create_swarm(mine)

    def _may_found(self) -> bool:
        """Say whether an absent claim means that the cluster has no swarm; if not, or not known, wait."""
        plan, groups = self._check_slot()
        try:
            found = evidence_of_swarm(self.context, plan, groups)
            if not found:
                return True
            if self.context.table.read_claim() is not None:
                # Another manager has made the swarm since the claim was read.
                return False
        except Unknown as error:
            found = f"whether there is a swarm is not known: {error}"
        self._wait(
            "claim",
            f"table {self.context.user_data.table} has no claim, but {found}. Nobody makes a second swarm: "
            f"the leader writes the claim again. If it cannot, write the item: id claim, state READY, "
            f"cluster_id of the swarm, addresses as a list of ip:{MANAGER_PORT}. "
            f"See docs/operations/runbooks.md, The claim is lost",
        )
        return False

    def _check_slot(self) -> tuple[Plan, dict[str, Group]]:
        """Raise Unknown unless plan and Auto Scaling say, too, that this instance is in its manager's slot.

        User-data alone makes no founder: who creates the swarm is a manager, and all that follows trusts it.
        Return the plan and the groups of its slots.
        """
        user_data = self.context.user_data
        plan = self.context.table.read_plan()
        if plan is None:
            raise Unknown(f"table {user_data.table}: the plan is not written yet")
        slot, group = user_data.slot, user_data.group
        if not any(one.name == slot and one.group == group for one in plan.slots):
            raise Unknown(f"user-data says slot {slot} of group {group}: the plan has no such slot")
        groups = self.context.aws.groups([one.group for one in plan.slots])
        listed = groups.get(group)
        if listed is None or self.context.identity.instance not in {one.id for one in listed.instances}:
            raise Unknown(f"user-data says group {group}: Auto Scaling does not list this instance there")
        return plan, groups

    def _create_swarm(self, claim: Claim) -> bool:
        return self._founding.create_swarm(claim) is not None

    def _owner_state(self, owner: str) -> OwnerState:
        """Ask EC2 what has become of a claim's owner."""
        try:
            answer = self.context.aws.instances(self.context.identity.instance, [owner])
        except Unknown as error:
            self.context.journal.say_once("owner", f"the claim's owner {owner}: {error}")
            return OwnerState.UNKNOWN
        return OwnerState.GONE if owner not in answer or answer[owner].terminated else OwnerState.PRESENT

    def _join(self, claim: Claim) -> bool:
        try:
            self._joining.attempt(claim)
        except OutOfReach as error:
            self._wait_for_leader(f"swarm {claim.cluster_id}: {error}")
            return False
        self.context.journal.say(f"joined swarm {claim.cluster_id} as a drained worker")
        return True

    def _wait_for_leader(self, trouble: str) -> None:
        self._wait("leader", f"waiting for a leader: {trouble}. {RECOVERY_HINT}")

    def _wait(self, topic: str, text: str) -> None:
        """Keep the boot waiting: no time and no failure makes a second swarm beside one without a leader."""
        self.hook.heartbeat()
        self.deadline = Deadline(JOIN_SECONDS)
        self.context.journal.say_once(topic, text)
        self._end_without_leader()
        if not self._resumes and self.hook.is_ending():
            # Its group would retain an instance that was never a member.
            raise Failed(f"AWS ends this instance, and it has not joined: {text}")

    def _end_without_leader(self) -> None:
        """Ask now and then whether the whole cluster is to end.

        No steward runs before this boot ends, and without a leader nobody else completes the hook.
        """
        if self.clock() - self._end_asked_at < END_SECONDS:
            return
        self._end_asked_at = self.clock()
        if self.release_hook():
            self.context.journal.say(
                "every slot is being deleted and there is no leader: this instance may end"
            )

    def _retry_until(self, done: Callable[[], bool], trouble: str, *, patient: bool = False) -> None:
        """Try again with growing pauses until it is done; Failed when the deadline has passed.

        `patient`: each trouble moves the deadline, so that only another reason ends it.

        What AWS or the engine refuses meanwhile is said once and tried again: in a node's first seconds its
        role may not have reached every endpoint.
        """
        for _ in Backoff(first=0.25, most=4.0, factor=1.25).rounds():
            if self.deadline.passed:
                raise Failed(f"no member after {JOIN_SECONDS:.0f} s: {trouble}")
            try:
                if done():
                    return
            except (Unknown, EngineRefused) as error:
                trouble = str(error)
                self.context.journal.say_once("trouble", f"{trouble}; trying again")
                if patient:
                    self.hook.heartbeat()
                    self.deadline = Deadline(JOIN_SECONDS)
