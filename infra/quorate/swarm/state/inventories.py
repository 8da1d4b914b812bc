"""What the leader knows about the data on each instance, as plain values."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.contract.inventory import LocalMount


@dataclass(frozen=True)
class NodeInventory:
    """The local mounts of one instance, classified by service labels. Pool patterns are not yet applied.

    `from_specs`: the node never reported an inventory, so this one is inferred from service specs.
    `truncated`: the list was shortened for storage, so the node has further mounts.
    """

    data: tuple[LocalMount, ...] = ()
    replicated: tuple[LocalMount, ...] = ()
    disposable: tuple[LocalMount, ...] = ()
    from_specs: bool = False
    truncated: bool = False

    @property
    def mounts(self) -> tuple[LocalMount, ...]:
        return (*self.data, *self.replicated, *self.disposable)


@dataclass(frozen=True)
class Replicas:
    """A service's desired task count, and the node ID of each task that is running (and so healthy)."""

    desired: int
    running_on: tuple[str, ...]
    is_global: bool = False
    updating: bool = False


@dataclass(frozen=True)
class Inventories:
    """Inventories by instance ID. The default value means that nothing is known.

    `fresh`: instances polled recently enough to decide a termination. `errors`: by instance, why the last
    poll failed. `replicas`: by name, the services with local mounts. `restored`: whether the inventories
    of earlier leaders are included. `problems`: failures that concern all nodes, by subject.
    `invalid_labels`: by service name, what is wrong with its marks.
    """

    nodes: Mapping[str, NodeInventory] = field(default_factory=dict)
    fresh: frozenset[str] = frozenset()
    errors: Mapping[str, str] = field(default_factory=dict)
    replicas: Mapping[str, Replicas] = field(default_factory=dict)
    restored: bool = False
    problems: Mapping[str, str] = field(default_factory=dict)
    invalid_labels: Mapping[str, str] = field(default_factory=dict)
    agents: Mapping[str, str] = field(default_factory=dict)
    """The agent version of each instance that has returned an inventory; empty if that names none."""
    disks: Mapping[str, int] = field(default_factory=dict)
    """The percentage of each instance's disk that is in use, if it was in the latest response."""
    oom_kills: Mapping[str, Mapping[str, int]] = field(default_factory=dict)
    """The recent out-of-memory kills in each instance's latest response, by service name."""
