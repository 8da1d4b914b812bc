"""Generate the IAM tables of docs/reference/security.md from the policies. Run it with `make reference`."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from typing import Any

from quorate.components.iam import policies
from quorate.components.iam.arns import Arns
from quorate.components.iam.backup_policies import BackupBucket, manager_backup_policy, recovery_policy
from quorate.components.iam.volume_policies import manager_volume_policy, snapshot_policy
from quorate.components.naming import Naming
from quorate.components.vpc.flow_logs import delivery_policy
from quorate.resources import source_checkout
from quorate.settings import Settings
from quorate.settings.validation.region import Region

ARNS = Arns(Naming("example"), Region("us-east-1", "aws", "123456789012", {}))
BUCKET = BackupBucket("example-backups", f"{ARNS.regional('kms')}:key/backups")
POOL = {"name": "web", "min": 0, "max": 1, "instanceTypes": ["t3.small"]}
MINIMAL = {"zones": ["use1-az1"], "image": "ami-12345678", "access": "none", "workers": [POOL]}
SESSIONS = {"access": "session-manager"}
FEATURES: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "`access: session-manager`": ({}, SESSIONS),
    "`autoscale`": ({}, {"workers": [POOL | {"autoscale": True}]}),
    "`backup`": ({}, {"backup": True}),
    "`durableVolumes`": ({}, {"durableVolumes": True}),
    "`ecr`": ({}, {"ecr": True}),
    "`efs`": ({}, {"efs": True}),
    "`ingress`": ({}, {"ingress": [{"name": "web", "port": 80}]}),
    "`logs`": ({}, {"logs": True}),
    "`flowLogs: cloudwatch`": ({}, {"flowLogs": "cloudwatch"}),
    "`monitoring`": ({}, {"monitoring": True}),
    "`serviceRoles`": ({}, {"serviceRoles": {"uploads": {}}}),
    "an image in an SSM parameter": ({}, {"image": "resolve:ssm:/image"}),
    "`sessionKey`": (SESSIONS, {"sessionKey": f"{ARNS.regional('kms')}:key/{'0' * 36}"}),
    "`sessionLog` (bucket)": (SESSIONS, {"sessionLog": "arn:aws:s3:::sessions"}),
    "`sessionLog` (log group)": (SESSIONS, {"sessionLog": f"{ARNS.regional('logs')}:log-group:sessions"}),
}
"""For each optional feature, the keys that it depends on and the keys that enable it."""


def _worker(settings: Settings) -> list[str]:
    return [policies.worker_policy(policies.RoleInputs(ARNS, settings, "key"), "web")]


def _boundary(settings: Settings) -> list[str]:
    delivery = [delivery_policy(ARNS, "logs")] if settings.flow_logs == "cloudwatch" else []
    return [
        policies.manager_policy(policies.RoleInputs(ARNS, settings, "key")),
        *_worker(settings),
        *delivery,
        *([manager_volume_policy(ARNS), snapshot_policy(ARNS)] if settings.durable_volumes else []),
        *([manager_backup_policy(ARNS, settings, BUCKET)] if settings.backup else []),
    ]


def _operator(settings: Settings) -> list[str]:
    return [policies.operator_policy(ARNS, settings, BUCKET if settings.backup else None)]


def _recovery(settings: Settings) -> list[str]:
    return [recovery_policy(ARNS, settings, BUCKET if settings.backup else None)]


def _table(documents: Callable[[Settings], list[str]]) -> str:
    def actions(keys: dict[str, Any]) -> set[str]:
        texts = documents(Settings.model_validate(MINIMAL | keys))
        return {
            action for text in texts for entry in json.loads(text)["Statement"] for action in entry["Action"]
        }

    optional = {
        f"with {name}": actions(base | keys) - actions(base) for name, (base, keys) in FEATURES.items()
    }
    rows = ["| Required | Actions |", "|---|---|"]
    for when, needed in {"always": actions({}), **optional}.items():
        if needed:
            rows.append(f"| {when} | {', '.join(f'`{action}`' for action in sorted(needed))} |")
    return "\n".join(rows)


def with_tables(page: str) -> str:
    """Return the page with a fresh table between each pair of markers."""
    tables = {"worker": _worker, "boundary": _boundary, "operator": _operator, "recovery": _recovery}
    return re.sub(
        r"(<!-- generated: (\w+) -->).*?(<!-- end -->)",
        lambda match: f"{match[1]}\n\n{_table(tables[match[2]])}\n\n{match[3]}",
        page,
        flags=re.DOTALL,
    )


def main() -> None:
    """Update docs/reference/security.md in the source checkout."""
    checkout = source_checkout()
    if checkout is None:
        raise SystemExit("the reference can only be generated in a source checkout of Quorate")
    page = checkout / "docs/reference/security.md"
    page.write_text(with_tables(page.read_text()))


if __name__ == "__main__":
    main()
