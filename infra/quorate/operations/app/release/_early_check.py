"""Decide when a release is also planned before its build, and which findings can refuse it then."""

from __future__ import annotations

from collections.abc import Mapping

from quorate.operations.app.deployed.serving import StackHistory
from quorate.operations.app.draft import Draft
from quorate.operations.app.stack_file.steps import stack_files
from quorate.operations.deploy.findings import InvalidFiles
from quorate.operations.deploy.read.specs import fingerprints_of
from quorate.operations.deploy.stack_specs import Fingerprints

IMAGE_INDEPENDENT = frozenset(
    {
        # Ports and networks
        *("port-in-use", "reserved-port", "alias-in-use", "subnet-in-use", "invalid-network"),
        # Roles
        *("role-unknown", "role-host-network", "role-variables", "role-overridden", "role-nodes-outdated"),
        # Capacity
        *("capacity", "constraint", "managers-not-schedulable", "missing-label", "node-size", "pool-limit"),
        # Volumes
        *("volume-replaced", "volume-shrink", "volume-options", "volume-name", "volume-zone"),
        *("volume-replicas", "volume-global", "volume-autoscaled", "volume-shared", "volume-repeated"),
        *("volume-start-first", "volumes-disabled", "unusable-mount"),
        # Definitions
        *("invalid-file", "invalid-name", "invalid-label", "invalid-schedule", "invalid-sysctl"),
        *("missing-config", "missing-network", "missing-secret", "name-in-use", "unsupported-key"),
    }
)
"""Any other finding may depend on an image, or on whether the build changes it."""


class NoOutput:
    """The output of a trial run. The release itself shows its preview."""

    def event(self, *_arguments: object) -> None:
        """Show nothing."""

    preview = tasks = event

    def confirm(self, _question: str, /) -> bool:
        return False


def changes_settings(draft: Draft, history: StackHistory) -> bool:
    """Return whether more than images and variables differ from the last good release, without a request."""
    if history.last_good is None:
        return True
    try:
        wanted = fingerprints_of(stack_files(draft))
    except InvalidFiles:
        return True
    return _settings(wanted) != _settings(history.last_good.fingerprints)


def _settings(services: Mapping[str, Fingerprints]) -> set[tuple[str, str, str]]:
    return {
        (name, path, digest)
        for name, fingerprints in services.items()
        for path, digest in fingerprints.items()
        if not path.startswith(("image", "environment"))
    }
