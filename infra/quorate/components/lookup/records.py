"""What the change guard remembers about each cluster between updates.

Each cluster exports its own record as the stack output `quorate_cluster_<name>`. Stack outputs are the only
part of its state that a program can always read: Pulumi's `readStackResourceOutputs` does not handle a
stack that has never been updated.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Generator, Mapping
from typing import Any
from weakref import WeakKeyDictionary

import pulumi
from pulumi.runtime.settings import get_root_resource

from quorate.components.lookup.invokes import invoke_aws
from quorate.components.program_end import refuse
from quorate.errors import Unknown, UsageError

OWN_OUTPUTS = "pulumi:pulumi:readStackOutputs"
"""A built-in function of the Pulumi engine (pkg/resource/deploy/builtins.go)."""
_READ_PAUSES = (0.1, 0.2, 0.5, 1.0)
OUTPUT_PREFIX = "quorate_cluster_"
SAFE_DEFAULTS = "safeDefaults"
"""Whether the update has applied `settings.defaults`. The records of 0.8.0 and earlier lack it."""
RETENTION_DAYS = "retentionDays"
"""The retention of each key that has one, for an update that cannot read it from AWS."""
CROSS_ZONE = "crossZone"
"""Whether the cluster has a load balancer that crosses zones."""
MONTHLY_COST = "monthlyCost"
"""The estimate in USD, which the next preview compares with its own."""
RECORDED = (
    *("cluster", "region", "zones", "layout", "groups", "efs", "ingress", "durableVolumes"),
    *("vpc", "vpcCidr", "existingVpc", "subnets", "awslogs", "publicNodes", "databases"),
    *(SAFE_DEFAULTS, RETENTION_DAYS, CROSS_ZONE, MONTHLY_COST),
)


class StackRecords:
    """The clusters of the previous update, and those that this run has declared so far."""

    def __init__(self, outputs: Mapping[str, Any]) -> None:
        records = [value for key, value in outputs.items() if key.startswith(OUTPUT_PREFIX)]
        # Before records existed, the standard program exported the same values at the top level.
        self.previous: dict[str, Mapping[str, Any]] = {
            record["cluster"]: record for record in records or [outputs] if _is_record(record)
        }
        self._declared: dict[str, str] = {}

    def unprefixed_cluster(self) -> str:
        """Return the name of the cluster that uses unprefixed Pulumi names, or "" if there is none."""
        prefixes = {name: record.get("prefix", "") for name, record in self.previous.items()} | self._declared
        return next((name for name, prefix in prefixes.items() if not prefix), "")

    def declare(self, name: str, *, prefer_unprefixed: bool) -> str:
        """Register a cluster and return the prefix of its resources' Pulumi names.

        An existing cluster keeps its prefix however it is declared, because a new one would replace it.
        """
        if _output_name(name) in map(_output_name, self._declared):
            raise UsageError(f"cluster {name} is declared twice (- and _ count as equal); use unique names")
        if name in self.previous:
            prefix = str(self.previous[name].get("prefix", ""))
        else:
            prefix = "" if prefer_unprefixed and not self.unprefixed_cluster() else f"{name}/"
        self._declared[name] = prefix
        return prefix

    def export(self, name: str, exports: Mapping[str, Any], final_check: Callable[[], None]) -> None:
        """Export a cluster's record, and call `final_check` as soon as the program has returned.

        A rename, too, can only be detected once every cluster is declared.
        """
        record = {key: exports[key] for key in RECORDED if key in exports} | {"prefix": self._declared[name]}

        def unless_renamed() -> Mapping[str, Any]:
            final_check()
            removed = sorted(self.previous.keys() - self._declared.keys())
            if removed and name not in self.previous:
                refuse(
                    f"cluster {name} would replace {', '.join(removed)}: renaming a cluster terminates all "
                    "of its nodes. Restore the name, or add and remove clusters in separate updates"
                )
            if name == min(self._declared):  # Each declared cluster runs this function.
                for cluster in removed:
                    pulumi.log.warn(f"this update deletes cluster {cluster} with its nodes and their data")
            return record

        pulumi.export(_output_name(name), _AtProgramEnd(unless_renamed))


class _AtProgramEnd:
    """A lazy stack output. Pulumi awaits it after the program returns and before it deletes anything."""

    def __init__(self, compute: Callable[[], Mapping[str, Any]]) -> None:
        self._compute = compute

    def __await__(self) -> Generator[Any, None, Mapping[str, Any]]:
        yield from ()
        return self._compute()


# The Automation API runs several programs in one process, each with its own root resource.
_RUNS: WeakKeyDictionary[pulumi.Resource, StackRecords] = WeakKeyDictionary()


def stack_records() -> StackRecords:
    """Return the records of the running program, reading them on first use."""
    root = get_root_resource()
    if root is None:
        raise UsageError("a cluster can only be declared in a Pulumi program; run `pulumi up`")
    if root not in _RUNS:
        _RUNS[root] = StackRecords(_previous_outputs())
    return _RUNS[root]


def _previous_outputs() -> Mapping[str, Any]:
    """Read the stack's outputs. With a file backend, a read can fail while the engine saves the state."""
    name = f"{pulumi.get_organization()}/{pulumi.get_project()}/{pulumi.get_stack()}"

    def read() -> Mapping[str, Any]:
        result = invoke_aws("the stack outputs", lambda: pulumi.runtime.invoke(OWN_OUTPUTS, {"name": name}))
        return (result.value or {}).get("outputs") or {}

    for pause in _READ_PAUSES:
        try:
            return read()
        except Unknown:
            time.sleep(pause)
    return read()


def _is_record(value: object) -> bool:
    return (
        isinstance(value, Mapping)
        and isinstance(value.get("cluster"), str)
        and isinstance(value.get("layout"), list)
        and isinstance(value.get("groups"), Mapping)
    )


def _output_name(cluster: str) -> str:
    # `pulumi stack output --shell` needs a valid variable name.
    return OUTPUT_PREFIX + cluster.replace("-", "_")
