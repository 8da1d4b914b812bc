"""Keep host names off the network that all routed services share. Docker's DNS publishes them on it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from quorate.contract.routed_hosts import routed_hosts
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import container_of, with_container
from quorate.deploy.written_data import written_data
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK


def without_hostname(spec: Raw) -> Raw:
    """Remove a routed service's host name. It remains an alias on the stack's own networks.

    A service with a volume keeps it, because servers such as RabbitMQ find their data by their host name.
    """
    if _shared_hostname(spec) and not _is_prefixed(spec) and not written_data(spec):
        return with_container(spec, {"Hostname": None})
    return spec


def shared_hostnames(stack: str, specs: Mapping[str, Raw], live: Mapping[str, Raw]) -> Iterator[Finding]:
    """Report the stack's names that other stacks would resolve, and other stacks' names that hide its own."""
    for name, spec in sorted(specs.items()):
        hostname = _shared_hostname(spec)
        if hostname and not _is_prefixed(spec):
            cause = f"the routed services of every stack can resolve {hostname}, the host name of {name}"
            remedy = "Unless its data depends on that name, replace `hostname` with a network alias"
            yield Finding("hostname-shared", name, cause, remedy)
    if not any(routed_hosts(spec["Labels"]) for spec in specs.values()):
        return
    networks = (network for spec in specs.values() for network in spec["TaskTemplate"].get("Networks") or ())
    aliases = {alias.lower() for network in networks for alias in network.get("Aliases") or ()}
    for name, spec in sorted(live.items()):
        hostname = _shared_hostname(spec)
        if hostname in aliases and spec["Labels"].get(LABEL_STACK) != stack:
            cause = f"requests of {stack} to {hostname} can reach {name}, which has that host name"
            yield Finding(
                "hostname-shared", stack, cause, "Remove its `hostname`, and deploy that stack first"
            )


def _shared_hostname(spec: Raw) -> str:
    is_routed = bool(routed_hosts(spec.get("Labels") or {}))
    return str(container_of(spec).get("Hostname") or "").lower() if is_routed else ""


def _is_prefixed(spec: Raw) -> bool:
    """Return whether the name is a template that no other stack's task can expand in the same way."""
    return any(part in _shared_hostname(spec) for part in ("{{.service.", "{{.task.name", "{{.task.id"))
