"""Joining a swarm that exists: with the worker token, drained, and verified by the node's new certificate."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.agent.join.context import JoinContext
from quorate.errors import Failed, QuorateError, Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.local_socket import listening
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.snapshot import Claim

PUBLISHED_FORM = "SWMTKN-"
LISTEN_SECONDS = 1.0  # for which an address has time to accept a connection
ACTIVE_SECONDS = 4.0  # for a join that goes on in the background after its call gave up
# Parts of what the engine says when waiting for a leader would not help. All else is a swarm out of reach.
LOCAL_ERRORS = ("x509", "fingerprint", "invalid join token", "already part of a swarm", "remote ca")


class OutOfReach(Unknown):
    """No manager answered, or the swarm has no leader: a reason to wait, never to give up or to init."""


@dataclass
class Joining:
    """Joins the cluster's swarm, for every node that did not create it."""

    context: JoinContext

    def attempt(self, claim: Claim) -> None:
        """Join once; on return the node is a verified member. The token is read anew: it may have changed.

        OutOfReach, Unknown or EngineRefused: try again later. Failed: it is the wrong swarm.
        """
        context = self.context
        self._leave_former_attempt()
        token = context.aws.get_parameter(context.user_data.token_parameter)
        if not token.startswith(PUBLISHED_FORM):
            # Pulumi creates the parameter with another value, which the first manager replaces.
            raise Unknown(f"{context.user_data.token_parameter}: no worker token has been published yet")
        own = f"{context.identity.address}:"
        managers = tuple(one for one in claim.addresses if not one.startswith(own)) or claim.addresses
        # The engine takes any one of them, and waits 20 s for one that is gone.
        reachable = listening(managers, LISTEN_SECONDS) or managers
        try:
            context.engine.join(context.identity.address, reachable, token)
        except (EngineRefused, Unknown) as error:
            if not self._becomes_active():
                context.engine.leave()
                raise _classified(error, managers) from error
        if not self._becomes_active():
            context.engine.leave()
            raise Unknown("swarm join: it did not become active; left again")
        self.verify(claim)

    def verify(self, claim: Claim) -> None:
        """Raise Failed, after leaving, if the node's certificate is of another swarm than the claim's."""
        certificate = self.context.certificate()
        if certificate is None:
            raise Unknown("swarm join: active, and no certificate yet")
        if not certificate.is_from(claim):
            try:
                self.context.engine.leave()
                left = "left it again"
            except (EngineRefused, Unknown) as error:
                left = f"leaving it again, but {error}"
            raise Failed(
                f"joined swarm {certificate.cluster_id}, but this cluster's is {claim.cluster_id}: {left}. "
                f"Look for a second swarm at {', '.join(claim.addresses)}"
            )

    def _leave_former_attempt(self) -> None:
        """Leave what an earlier attempt, or an earlier boot, has left behind; never a real membership."""
        state = self.context.engine.membership().state
        if state not in {"inactive", "active"}:
            self.context.journal.say(f"the engine is {state} from an attempt before: leaving first")
            self.context.engine.leave()

    def _becomes_active(self) -> bool:
        for _ in Backoff(first=0.2, most=0.5).rounds(Deadline(ACTIVE_SECONDS)):
            try:
                membership = self.context.engine.membership()
            except QuorateError:
                continue
            if membership.active:
                return True
            if membership.state == "inactive":
                return False
        return False


def _classified(error: QuorateError, managers: tuple[str, ...]) -> QuorateError:
    """Return the engine's error as Unknown if it is about this node, else as OutOfReach."""
    said = str(error)
    if any(mark in said.lower() for mark in LOCAL_ERRORS):
        return Unknown(said)
    return OutOfReach(f"no leader could be joined through {', '.join(managers)}: {said}")
