"""The claim's owner creates the swarm: init, worker token, READY; from wherever a crash has left it.

A swarm whose init this very run did not see answered is thrown away, and made anew. It may be one that
nobody can join: an engine killed in the middle of init has saved its certificates and not yet the key of its
CA, and comes up again as the leader of a swarm that signs for nobody ("no valid signer found"; SwarmKit's
manager.becomeLeader writes the cluster object from what the first start had in memory). From outside it looks
like any other. Nobody has joined what was not READY, so nothing is lost.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from quorate.agent.join.context import JoinContext
from quorate.agent.join.init_claim import new_claim
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Failed
from quorate.swarm.state.snapshot import Claim

RENEW_BELOW_SECONDS = 60.0  # left of a claim, below which its owner renews it before it goes on


@dataclass
class Founding:
    """Creates the cluster's one swarm, for the owner of the claim."""

    context: JoinContext
    _made: bool = field(default=False, init=False)
    """Whether the engine has answered an init of this run, and was not made to leave since."""

    def create_swarm(self, claim: Claim) -> str | None:
        """Carry the node's own claim to READY; return the cluster id.

        None if the claim turned out to be another's. Every step may have been done by a run before this one.
        """
        context = self.context
        if not self._made or claim.expiry - context.wall() < RENEW_BELOW_SECONDS:
            # With a new nonce, too, a READY that an earlier run has sent and that is still under way fails.
            renewed = new_claim(claim.owner, context.wall())
            if not context.table.replace_claim(claim.nonce, renewed):
                return None
            claim = renewed
        if not self._made:
            self._init()
        cluster_id, token = context.engine.swarm()
        if context.user_data.token_key is None:
            raise Failed("user-data: token_key is missing: the worker token has no place to be kept")
        context.aws.put_parameter(context.user_data.token_parameter, token, context.user_data.token_key)
        address = f"{context.identity.address}:{MANAGER_PORT}"
        ready = Claim(state="READY", cluster_id=cluster_id, addresses=(address,))
        if not context.table.replace_claim(claim.nonce, ready):
            return self._claim_lost(cluster_id)
        context.journal.say(f"swarm {cluster_id} is ready to be joined at {address}")
        return cluster_id

    def _init(self) -> None:
        engine, journal = self.context.engine, self.context.journal
        found = engine.membership()
        if found.state != "inactive":
            said = f"{found.state} ({found.error or 'no error'})"
            journal.say(f"the engine is {said} from an init that was cut short: leaving, then init")
            engine.leave()
        node = engine.init(self.context.identity.address, self.context.user_data.overlay_cidr)
        self._made = True
        journal.say(f"swarm made; this node is {node}")

    def _claim_lost(self, cluster_id: str) -> str | None:
        """Return the cluster id if READY was there already; else leave the swarm, and return None."""
        claim = self.context.table.read_claim()
        if claim is not None and claim.ready and claim.cluster_id == cluster_id:
            # The write before this one took effect, and only its answer was lost.
            return cluster_id
        self.context.journal.say(
            f"the claim is no longer this node's: leaving swarm {cluster_id}, which nobody has joined"
        )
        self.context.engine.leave()
        self._made = False
        return None
