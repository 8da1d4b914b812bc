"""The reasons to refuse an operator's request. A check and the request itself apply the same rules."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate._version import __version__
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.codec import SCHEMA
from quorate.contract.requests import KINDS, PORTS, PROTOCOL, UNPIN, ReasonCode, Request, RequestRefused
from quorate.errors import Refused
from quorate.swarm.state.snapshot import Node


def require_known(request: Request, kinds: Sequence[str] = KINDS) -> None:
    """Raise Refused if the request is unsupported, empty or already cancelled."""
    update = "Update the node images first"
    if request.schema != SCHEMA:
        raise Refused("schema", f"{request.schema}", f"this steward supports schema {SCHEMA}", update)
    if request.protocol < PROTOCOL:
        # Such a command terminates nodes after a drain or a check, without asking about their data.
        raise RequestRefused(
            ReasonCode.OLD_CLIENT,
            "request",
            request.id,
            "the quorate command that sent it is too old for this cluster",
            f"Install Quorate {__version__}",
        )
    if request.kind not in kinds:
        raise Refused("kind", f"{request.kind!r:.40}", f"this steward supports {', '.join(kinds)}", update)
    if request.cancel:
        raise Refused("request", request.id, "it was cancelled before it began", "Nothing was changed")
    if not request.nodes and request.kind not in {"level", PORTS, UNPIN}:
        raise Refused("request", request.id, "no node was specified", "Nothing was changed")


def resolve_nodes(view: ClusterView, request: Request) -> list[Node]:
    """Resolve each name in the request to exactly one node, or raise Refused."""
    return [_resolve_node(view, name) for name in request.nodes]


def _resolve_node(view: ClusterView, name: str) -> Node:
    matching = view.snapshot.named(name)
    if name and not matching:
        matching = [node for node in view.snapshot.nodes if node.address == name]
    if not matching:
        known = ", ".join(sorted(node.hostname_or_id for node in view.snapshot.nodes))
        raise Refused("node", f"{name!r:.80}", "no such node", f"Available nodes: {known}")
    if len(matching) > 1:
        ids = ", ".join(node.id for node in matching)
        raise Refused("node", f"{name!r:.80}", f"the name matches {len(matching)} nodes", f"Use one of {ids}")
    return matching[0]


def require_schedulable(view: ClusterView, nodes: Sequence[Node]) -> None:
    for node in nodes:
        if node.member and not view.plan.managers_schedulable:
            reason = "managers run tasks only if managersSchedulable is set"
            raise Refused("node", node.hostname_or_id, reason, "Set it and run pulumi up")


def node_refusals(view: ClusterView, request: Request, nodes: Sequence[Node]) -> Iterator[Refused]:
    """Yield the reasons why these nodes cannot be drained together, whatever runs on them."""
    for node in nodes:
        if node.down:
            yield Refused(
                "node", node.hostname_or_id, "it is down", "Swarm has already rescheduled its tasks"
            )
    ids = {node.id for node in nodes}
    others = (node for node in view.snapshot.nodes if node.id not in ids)
    another_is_active = any(node.ready and node.availability == "active" for node in others)
    if not another_is_active and any(node.availability != "drain" for node in nodes):
        names = ", ".join(node.hostname_or_id for node in nodes)
        next_step = "Add or activate another node first"
        yield RequestRefused(ReasonCode.NO_CAPACITY, "nodes", names, "no other node is active", next_step)
    if request.interrupt:
        return
    if unserved := ", ".join(TargetsView(view).last_targets(nodes)):
        reason = "no healthy target would be left"
        next_step = "Add another healthy target first, or retry with --interrupt"
        yield RequestRefused(ReasonCode.NEEDS_INTERRUPT, "listeners", unserved, reason, next_step)
