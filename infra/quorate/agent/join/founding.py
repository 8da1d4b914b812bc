"""Create the swarm as the claim's owner: initialize, publish the worker token, and mark the claim READY.

After a crash, any swarm whose initialization this process did not see succeed is discarded and recreated,
because it may be impossible to join. An engine killed during initialization can have saved its certificates
but not its CA key. It restarts as a leader that appears healthy but cannot sign certificates ("no valid
signer found"; SwarmKit's manager.becomeLeader writes the cluster object from state that only the first start
had in memory). No node joins before READY, so discarding the swarm loses nothing.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from quorate.agent.join.context import JoinContext
from quorate.agent.join.ingress_network import enlarge_ingress
from quorate.agent.join.init_claim import new_claim
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Failed
from quorate.swarm.docker.networks import Networks
from quorate.swarm.state.snapshot import Claim

RENEW_BELOW_SECONDS = 60.0  # the owner renews a claim that has less time left than this


@dataclass
class Founding:
    """Creates the swarm on the manager that owns the claim."""

    context: JoinContext
    _made: bool = field(default=False, init=False)
    """Whether this process initialized a swarm and has not left it since."""

    def create_swarm(self, claim: Claim) -> str | None:
        """Advance this node's claim to READY and return the cluster ID.

        Return None if another manager now owns the claim. An earlier run may have completed any of the steps.
        """
        context = self.context
        if not self._made or claim.expiry - context.wall() < RENEW_BELOW_SECONDS:
            # The new nonce also invalidates a READY write from an earlier run that is still in flight.
            renewed = new_claim(claim.owner, context.wall())
            if not context.table.replace_claim(claim.nonce, renewed):
                return None
            claim = renewed
        if not self._made:
            self._init()
        enlarge_ingress(Networks(context.engine), context.user_data.overlay_cidr)
        cluster_id, token = context.engine.swarm()
        if context.user_data.token_key is None:
            raise Failed("user-data: token_key is missing, so the worker token cannot be stored")
        context.aws.put_parameter(context.user_data.token_parameter, token, context.user_data.token_key)
        address = f"{context.identity.address}:{MANAGER_PORT}"
        ready = Claim(state="READY", cluster_id=cluster_id, addresses=(address,))
        if not context.table.replace_claim(claim.nonce, ready):
            return self._claim_lost(cluster_id)
        context.journal.info(f"swarm {cluster_id} is ready to be joined at {address}")
        return cluster_id

    def _init(self) -> None:
        engine = self.context.engine
        journal = self.context.journal
        found = engine.membership()
        if found.state != "inactive":
            text = f"{found.state} ({found.error or 'no error'})"
            journal.warning(f"the engine is {text} after an interrupted init: leaving and reinitializing")
            engine.leave()
        node = engine.init(self.context.identity.address, self.context.user_data.overlay_cidr)
        self._made = True
        journal.info("swarm created", node=node)

    def _claim_lost(self, cluster_id: str) -> str | None:
        """Return the cluster ID if the claim is already READY. Otherwise leave the swarm."""
        claim = self.context.table.read_claim()
        if claim is not None and claim.ready and claim.cluster_id == cluster_id:
            # The previous write succeeded, but its response was lost.
            return cluster_id
        self.context.journal.warning(f"lost the claim: leaving swarm {cluster_id}, which no node has joined")
        self.context.engine.leave()
        self._made = False
        return None
