"""The boot sequence: resume a previous membership, create the swarm, or join it."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import assert_never

from quorate.agent.join.cluster_id_check import NodeCertificate
from quorate.agent.join.context import JoinContext
from quorate.agent.join.evidence import evidence_of_swarm
from quorate.agent.join.founding import Founding
from quorate.agent.join.init_claim import (
    ClaimAction,
    ClaimWatch,
    OwnerState,
    new_claim,
    new_nonce,
    next_action,
)
from quorate.agent.join.joining import Joining, ManagersUnreachable
from quorate.agent.join.launch_hook import LaunchHook
from quorate.contract.plan import Plan
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Failed, QuorateError, Unknown
from quorate.swarm.cloud.errors import Throttled
from quorate.swarm.docker.client import EngineRefused, Membership
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.snapshot import Claim, Group

JOIN_SECONDS = 480.0  # longer than the claim's lifetime, shorter than the launch hook's timeout
END_SECONDS = 10.0  # interval between checks for cluster teardown
LOOKUP_SECONDS = 5.0  # interval between checks that this node is still a member
_REPORT_SECONDS = 30.0  # interval between reports of an expired certificate; commands ignore old ones
_EXPIRED = "not valid after"  # SwarmKit's ValidateCertChain says "before" if the clock is behind
RECOVERY_HINT = (
    "A second swarm will not be created. Start the manager instances until a majority is reachable, "
    "or run `quorate cluster restore` if all of them are lost"
)


class _Restored(Exception):
    """A restore has ended and may have changed this node's membership, so the boot starts again."""


@dataclass
class Boot:
    """One boot of a node.

    `release_hook` completes this instance's termination hook if the cluster is being destroyed, and returns
    whether it did. `await_restore` blocks until any restore has ended, and returns whether there was one.
    `report_expiry` sends the engine's error about an expired certificate to the operator.
    """

    context: JoinContext
    hook: LaunchHook
    release_hook: Callable[[], bool] = lambda: False
    clock: Callable[[], float] = time.monotonic
    deadline: Deadline = field(default_factory=lambda: Deadline(JOIN_SECONDS))
    await_restore: Callable[[], bool] = lambda: False
    report_expiry: Callable[[str], None] = lambda _: None

    def __post_init__(self) -> None:
        self._watch = ClaimWatch()
        self._end_asked_at = self._looked_up_at = self.clock()
        self._report_due_at = self.clock()
        self._resumes = False
        self._founding = Founding(self.context)
        self._joining = Joining(self.context)

    def become_member(self) -> None:
        """Make this node a verified member from any initial state. Raises Failed if that is impossible."""
        while True:
            try:
                return self._become_member()
            except _Restored:
                self.deadline = Deadline(JOIN_SECONDS)
                self._resumes = False

    def _become_member(self) -> None:
        certificate = self._former_certificate()
        if certificate is None or not self._resume_membership(certificate):
            self._retry_until(
                lambda: self.step(self.context.table.read_claim()), "the claim did not become READY"
            )

    def give_up(self, reason: str) -> None:
        """Abandon the launch hook, unless this node may be a member.

        AWS would terminate a member before it left the swarm. The leader completes the hook of any member
        that it has labelled.
        """
        if self._may_be_member():
            self.context.journal.warning(
                f"launch hook not abandoned because this node may be a member: {reason}"
            )
        else:
            self.hook.abandon(reason)

    def _may_be_member(self) -> bool:
        """Return whether this node may be a member. Assume that it is if the check fails."""
        try:
            certificate = self.context.certificate()
            if certificate is None or self.context.engine.membership().state == "inactive":
                return False
            claim = self.context.table.read_claim()
        except QuorateError:
            return True
        return claim is None or certificate.is_from(claim)

    def _former_certificate(self) -> NodeCertificate | None:
        """Return the certificate of a previous membership, or None on a new node.

        A pending engine with a certificate is a member waiting for its managers. It must never be forced to
        leave, because a manager stores the Raft state on its disk. A pending engine without a certificate is
        left over from an interrupted join.
        """
        certificate = self.context.certificate()
        state = ""

        def request_init() -> bool:
            nonlocal state
            state = self.context.engine.membership().state
            return True

        # A member's engine queries the leader before responding, so wait without a deadline.
        self._retry_until(request_init, "the engine did not respond", patient=certificate is not None)
        return None if state == "inactive" else certificate

    def _resume_membership(self, certificate: NodeCertificate) -> bool:
        """Wait for the previous membership to resume. Return False if the node must join again."""
        left = False
        self._resumes = True
        engine = self.context.engine
        journal = self.context.journal

        def step(claim: Claim | None) -> bool:
            nonlocal left
            if claim is not None and not claim.ready and claim.owner == self.context.identity.instance:
                # An earlier run was killed while creating the swarm.
                return self._create_swarm(claim)
            self._check_cluster(certificate, claim)
            membership = engine.membership()
            if membership.active:
                journal.info(
                    f"resumed membership in swarm {certificate.cluster_id}", node=certificate.node_id
                )
                return True
            ended = self._ended_membership(certificate, membership, claim)
            if ended:
                journal.warning(f"{ended}: leaving to rejoin")
                engine.leave()
                left = True
                return True
            self._wait_with_reason(certificate, membership)
            return False

        # Wait for AWS and the engine without a deadline. A member whose hook has completed is not replaced by
        # a hook timeout, and its steward starts only after join exits.
        self._retry_until(
            lambda: step(self.context.table.read_claim()), "cannot read the claim", patient=True
        )
        self._resumes = False
        return not left

    def _ended_membership(
        self, certificate: NodeCertificate, membership: Membership, claim: Claim | None
    ) -> str:
        """Return why the stored membership is no longer valid, or "" if it may still resume."""
        manager = certificate.role == "swarm-manager"
        if membership.state == "error" and not manager:
            # A worker stores no Raft state, so it can join as a new node.
            return f"the engine cannot resume as a worker ({membership.error})"
        if claim is None or self.clock() - self._looked_up_at < LOOKUP_SECONDS:
            return ""
        self._looked_up_at = self.clock()
        try:
            own = f"{self.context.identity.address}:"
            others = [address for address in claim.addresses if not address.startswith(own)]
            if self.context.has_node(others, certificate.node_id):
                return ""
        except Unknown:
            # No leader is reachable, so this disk may have the last copy of the Raft state.
            return ""
        if manager:
            # A quorum has removed this manager, so its Raft state is obsolete. It rejoins as a worker and is
            # promoted only if its group still lists it. If its slot was removed from the plan, AWS terminates
            # the instance.
            self._check_slot()
        return f"node {certificate.node_id} was removed from the swarm"

    def _wait_with_reason(self, certificate: NodeCertificate, membership: Membership) -> None:
        """Keep waiting, and log why the engine is not active."""
        if membership.state == "locked":
            self._wait(
                "engine",
                "the engine is locked because autolock is enabled: run `docker swarm unlock` on this node, "
                "with the key that `docker swarm unlock-key` shows on a manager",
            )
        elif membership.state == "error":
            if _EXPIRED in membership.error and self.clock() >= self._report_due_at:
                self._report_due_at = self.clock() + _REPORT_SECONDS
                self.report_expiry(membership.error)
            self._wait(
                "engine",
                f"this manager cannot resume: {membership.error}. A leader replaces it. Without a leader, "
                "this disk may have the swarm's only state: run `quorate cluster recover --check`",
            )
        else:
            self._wait_for_leader(f"the engine is {membership.state} {membership.error}".strip())

    def _check_cluster(self, certificate: NodeCertificate, claim: Claim | None) -> None:
        """Compare the cluster ID in the node certificate with the claim.

        Raises Failed if the node belongs to another cluster, and Unknown if the claim is missing or wrong.
        """
        if certificate.is_from(claim):
            return
        table = self.context.user_data.table
        known = "has no claim" if claim is None else f"names {claim.cluster_id or 'none yet'}"
        problem = f"this node's disk is a member of swarm {certificate.cluster_id}, and table {table} {known}"
        if claim is None and self.hook.was_completed:
            # This instance has already been verified. The steward restores a missing claim, but starts only
            # after join exits, so waiting here on every manager would deadlock.
            self.context.journal.warning(f"{problem}: the leader will restore it", once="claim")
            return
        if claim is None or self.hook.was_completed:
            raise Unknown(f"{problem}. Waiting for the claim to match this node's swarm")
        raise Failed(f"{problem}. Nothing was changed. Check whether the disk comes from another cluster")

    def step(self, claim: Claim | None) -> bool:
        """Advance a new node by one step and return whether it is a member. `claim` may be stale."""
        if claim is not None and claim.ready:
            return self._join(claim)
        if not self.context.user_data.manages:
            # Workers never create the swarm.
            self.context.journal.info("waiting for the managers to create the swarm", once="claim")
            self.hook.heartbeat()
            if self.hook.is_ending():
                raise Failed("AWS is terminating this instance before the swarm exists")
            return False
        return self._advance(claim)

    def _advance(self, claim: Claim | None) -> bool:
        """Advance the claim towards READY. Return whether this manager created the swarm."""
        me = self.context.identity.instance
        wall = self.context.wall()
        table = self.context.table
        journal = self.context.journal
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
                own_claim = new_claim(me, wall)
                if not table.replace_claim(claim.nonce, own_claim):
                    # Another manager took it over first, or the owner renewed it.
                    return False
                journal.warning(f"took over the claim of {claim.owner}, which is terminated")
                return self._create_swarm(own_claim)
            case ClaimAction.WAIT | ClaimAction.ASK | ClaimAction.JOIN:
                journal.info(f"waiting for {claim.owner} to create the swarm", once="claim")
                return False
            case _:
                assert_never(action)

    def _claim_init(self) -> bool:
        """Acquire the claim and create the swarm. Return False if another manager acquired it first."""
        nonce = self.context.table.open_claim(new_nonce())
        # Since the first check, another manager may have created a swarm whose claim was then deleted.
        if nonce is None or not self._may_found():
            return False
        own_claim = new_claim(self.context.identity.instance, self.context.wall())
        if not self.context.table.replace_claim(nonce, own_claim):
            return False
        self.context.journal.info("claimed swarm initialization", instance=own_claim.owner)
        return self._create_swarm(own_claim)

    def _may_found(self) -> bool:
        """Return True if no swarm exists. If one exists or the check fails, keep waiting."""
        plan, groups = self._check_slot()
        if plan.restore_from:
            self._wait("claim", f"waiting for `quorate cluster restore latest --from {plan.restore_from}`")
            return False
        try:
            found = evidence_of_swarm(self.context, plan, groups)
            if not found:
                return True
            if self.context.table.read_claim() is not None:
                # Another manager created the swarm after the claim was read.
                return False
        except Unknown as error:
            found = f"the check for an existing swarm was inconclusive: {error}"
        self._wait(
            "claim",
            f"table {self.context.user_data.table} has no claim, but {found}. "
            f"Refusing to create a second swarm. "
            f"The leader will restore the claim. If it cannot, write the item: id claim, state READY, "
            f"cluster_id of the swarm, addresses as a list of ip:{MANAGER_PORT}. "
            f"See `quorate docs troubleshooting the-claim-is-missing`",
        )
        return False

    def _check_slot(self) -> tuple[Plan, dict[str, Group]]:
        """Verify this instance's manager slot against the plan and Auto Scaling, or raise Unknown.

        User data is not sufficient, because the node that creates the swarm becomes a fully trusted manager.
        Return the plan and the groups of its slots.
        """
        user_data = self.context.user_data
        plan = self.context.table.read_plan()
        if plan is None:
            raise Unknown(f"table {user_data.table}: the plan is not written yet")
        slot = user_data.slot
        group = user_data.group
        if not any(planned.name == slot and planned.group == group for planned in plan.slots):
            raise Unknown(f"user data specifies slot {slot} of group {group}: the plan has no such slot")
        groups = self.context.aws.groups([slot.group for slot in plan.slots])
        listed = groups.get(group)
        if listed is None or self.context.identity.instance not in {
            instance.id for instance in listed.instances
        }:
            raise Unknown(f"user data specifies group {group}, which does not list this instance")
        return plan, groups

    def _create_swarm(self, claim: Claim) -> bool:
        return self._founding.create_swarm(claim) is not None

    def _owner_state(self, owner: str) -> OwnerState:
        """Look up the state of a claim's owner in EC2."""
        try:
            response = self.context.aws.instances(self.context.identity.instance, [owner])
        except Unknown as error:
            self.context.journal.warning(f"cannot look up claim owner {owner}: {error}", once="owner")
            return OwnerState.UNKNOWN
        return OwnerState.GONE if owner not in response or response[owner].terminated else OwnerState.PRESENT

    def _join(self, claim: Claim) -> bool:
        try:
            self._joining.attempt(claim)
        except ManagersUnreachable as error:
            self._wait_for_leader(f"swarm {claim.cluster_id}: {error}")
            return False
        self.context.journal.info(f"joined swarm {claim.cluster_id} as a drained worker")
        return True

    def _wait_for_leader(self, problem: str) -> None:
        self._wait("leader", f"waiting for a leader: {problem}. {RECOVERY_HINT}")

    def _wait(self, topic: str, text: str) -> None:
        """Extend the wait. A timeout or a missing leader must never result in a second swarm."""
        self.hook.heartbeat()
        self.deadline = Deadline(JOIN_SECONDS)
        self.context.journal.warning(text, once=topic)
        self._end_without_leader()
        if not self._resumes and self.hook.is_ending():
            # Otherwise the group would retain an instance that never joined.
            raise Failed(f"AWS is terminating this instance before it has joined: {text}")

    def _end_without_leader(self) -> None:
        """Periodically check whether the cluster is being destroyed.

        The steward is not running yet, and without a leader no other node completes the termination hook.
        """
        if self.clock() - self._end_asked_at < END_SECONDS:
            return
        self._end_asked_at = self.clock()
        if self.release_hook():
            self.context.journal.info(
                "completed the termination hook: every slot is being deleted and there is no leader"
            )

    def _retry_until(self, done: Callable[[], bool], problem: str, *, patient: bool = False) -> None:
        """Retry with backoff until `done` returns True. Raises Failed at the deadline.

        Throttling extends the deadline, because a replacement would only add calls. With `patient`, every
        retryable error does. Errors from AWS and the engine are logged once and retried, because a new
        instance's IAM role may not have propagated yet.
        """
        for _ in Backoff(first=0.25, most=4.0, factor=1.25).rounds():
            if self.deadline.passed:
                raise Failed(f"timed out joining the swarm after {JOIN_SECONDS:.0f} s: {problem}")
            if self.await_restore():
                raise _Restored
            try:
                if done():
                    return
            except (Unknown, EngineRefused) as error:
                problem = str(error)
                self.context.journal.warning(f"{problem}; trying again", once="trouble")
                self.hook.heartbeat()
                if patient or (isinstance(error, Throttled) and not self.hook.is_ending()):
                    self.deadline = Deadline(JOIN_SECONDS)
