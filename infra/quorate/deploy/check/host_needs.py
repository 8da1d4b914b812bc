"""Check what services need from their nodes: sysctls, generic resources and the host network."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from quorate.contract.labels import LABEL_INSTANCE, LABEL_POOL, LABEL_PREFIX, LABEL_ROLE
from quorate.contract.sysctls import ALLOWED_SYSCTLS
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import container_of, referenced
from quorate.placement.filters import CONSTRAINT, satisfies
from quorate.placement.inputs import NodeInfo
from quorate.swarm.state.services import Raw, SwarmService, constraints_of

# The rules of `sysctl` in runc's libcontainer/configs/validate/validator.go.
_NAMESPACED = re.compile(
    r"kernel\.(msgmax|msgmnb|msgmni|sem|shmall|shmmax|shmmni|shm_rmid_forced|domainname)|fs\.mqueue\..*"
)
_IDENTITIES = frozenset({"node.id", "node.hostname", "node.ip", f"node.labels.{LABEL_INSTANCE}"})
_LASTING_LABELS = frozenset({f"node.labels.{LABEL_ROLE}", f"node.labels.{LABEL_POOL}"})


def check_sysctls(context: Context) -> Iterator[Finding]:
    return sysctl_problems(context.specs.services)


def check_generic_resources(context: Context) -> Iterator[Finding]:
    return resource_problems(context.specs.services, context.now.nodes)


def check_host_network(context: Context) -> Iterator[Finding]:
    """Only the host network reaches a node's IAM role, and that of a manager can read the backups.

    A drained manager counts too: Swarm gives it tasks as soon as it is undrained or becomes schedulable.
    """
    if context.rollback:
        return
    managers = [node for node in context.now.nodes if node.role == "manager"]
    for service in context.services:
        if "host" not in referenced(service.spec, "network"):
            continue
        constraints = [text for text in constraints_of(service.spec) if _is_lasting(text)]
        if any(all(satisfies(node, constraint) for constraint in constraints) for node in managers):
            cause = (
                f"{service.name} is on the host network and can run on a manager, whose IAM role lets it "
                "read the swarm's backups and secrets"
            )
            remedy = "Use an overlay network, or add `node.role == worker` to `deploy.placement.constraints`"
            yield Finding("host-network", service.name, cause, remedy)


def _is_lasting(constraint: str) -> bool:
    """Return whether a manager that fails the constraint keeps failing it, and so does its successor."""
    match = CONSTRAINT.fullmatch(constraint)
    if match is None:
        return True
    key = match["key"].lower()
    if key in _IDENTITIES:
        return match["sign"] == "=="
    return key in _LASTING_LABELS or not key.startswith(f"node.labels.{LABEL_PREFIX}")


def sysctl_problems(specs: Mapping[str, Raw]) -> Iterator[Finding]:
    """Report the sysctls that runc refuses to set for a container."""
    for name, spec in _with_tasks(specs):
        for key in sorted(container_of(spec).get("Sysctls") or {}):
            host_network = "host" in referenced(spec, "network")
            if refusal := _sysctl_refusal(key, host_network=host_network):
                reason, remedy = refusal
                cause = f"{name} cannot set the sysctl {key!r:.80}: {reason}"
                yield Finding("invalid-sysctl", name, cause, remedy)


def resource_problems(specs: Mapping[str, Raw], nodes: Sequence[NodeInfo]) -> Iterator[Finding]:
    """Report the reservations of generic resources, such as GPUs, that no node can satisfy."""
    for name, spec in _with_tasks(specs):
        reservations = SwarmService(id="", version=0, spec=spec).resources.get("Reservations") or {}
        for resource in reservations.get("GenericResources") or ():
            wanted = resource.get("DiscreteResourceSpec") or {}
            kind = wanted.get("Kind", "")
            count = wanted.get("Value", 0)
            offered = max((node.generic_resources.get(kind, 0) for node in nodes), default=0)
            if wanted and offered < count:
                limit = f"more than {offered}" if offered else "it"
                cause = (
                    f"{name} reserves {count} of the generic resource {kind!r:.60}, and no node "
                    f"offers {limit}"
                )
                remedy = "Remove the reservation: Quorate's images do not support GPUs"
                yield Finding("missing-resource", name, cause, remedy)


def _with_tasks(specs: Mapping[str, Raw]) -> list[tuple[str, Raw]]:
    """Leave out services with zero replicas, which start no container."""
    replicas = {name: SwarmService(id="", version=0, spec=spec).replicas for name, spec in specs.items()}
    return [(name, spec) for name, spec in sorted(specs.items()) if replicas[name] != 0]


def _sysctl_refusal(key: str, *, host_network: bool) -> tuple[str, str] | None:
    """Return the reason and the remedy, or None if the sysctl is allowed."""
    if re.match(r"[^.]*/", key):  # Its first separator is a slash.
        # As in sysctl.d(5), a name may use slashes as separators. Swap its dots and slashes.
        key = key.translate(str.maketrans("./", "/."))
    remedy = "Remove it. A pool's `sysctls` does not allow it either"
    if key in ALLOWED_SYSCTLS:
        remedy = "Move it to a pool's `sysctls` in the Pulumi configuration"
    if key.startswith("net."):
        if host_network:
            return "on the host network it would change the node", remedy
        return None
    if key == "kernel.hostname":
        return "it conflicts with the container's hostname", "Set `hostname` instead"
    if _NAMESPACED.fullmatch(key):
        return None
    return "it applies to the whole node", remedy
