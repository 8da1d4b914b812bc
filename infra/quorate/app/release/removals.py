"""Say what a release removes, where the names of its services do not show it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.app.routes.labels import Route
from quorate.app.storage.efs import EFS_SERVICE
from quorate.contract.labels import LABEL_HOST, LABEL_REDIRECT
from quorate.deploy.findings import Finding
from quorate.deploy.plan.preview import DeployPreview
from quorate.deploy.stack_specs import mounts_of
from quorate.domains import covers
from quorate.swarm.state.services import Raw

_OWN_MIGRATION = "Quorate added it to prepare EFS, and the files stay"


def removed_hosts(old: Sequence[Route], new: Sequence[Route]) -> Iterator[Finding]:
    kept = {host for route in new for host in route.claimed_hosts}
    for route in old:
        for host in route.claimed_hosts:
            if not any(covers(pattern, host) for pattern in kept):
                labels = LABEL_HOST if host.startswith("*") else f"{LABEL_HOST} or {LABEL_REDIRECT}"
                cause = f"https://{host} will no longer be served, so its visitors get 404"
                yield Finding("host-removed", route.service, cause, f"To keep it, list it in {labels}")


def with_explained_removals(preview: DeployPreview, live: Mapping[str, Raw]) -> DeployPreview:
    """Explain the removal of a migration for EFS, which is in none of the user's files."""
    changes = []
    for change in preview.changes:
        spec = live.get(change.service) if change.action == "remove" else None
        mounts = mounts_of(spec) if spec else ()
        is_ours = any(mount.get("Source", "").endswith(f"_{EFS_SERVICE}") for mount in mounts)
        changes.append(replace(change, details=(_OWN_MIGRATION,)) if is_ours else change)
    return replace(preview, changes=tuple(changes))
