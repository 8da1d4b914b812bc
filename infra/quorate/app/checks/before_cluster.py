"""Refuse a first release before its cluster is created, and so before anything is billed."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any, cast

from quorate.app.application import Application
from quorate.app.build.plan import expected_dotenv, image_sources
from quorate.app.checks.laptop_values import first_release_findings
from quorate.app.checks.retyped_values import check_retyped_values
from quorate.app.database.clients import SHORTEST_PASSWORD
from quorate.app.database.step import password_remedy
from quorate.app.draft import Draft
from quorate.app.private_folder import private_folder
from quorate.app.routes.planning import default_host
from quorate.app.translate.sources import unescaped
from quorate.app.variables.remedies import OLD_KEY_ADVICE
from quorate.app.variables.resolve import resolve
from quorate.app.variables.shadowing import literal_overrides
from quorate.app.variables.store import VariableStore
from quorate.client.request_table import RequestTable
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.errors import Failed


def require_safe_values(
    application: Application,
    table: RequestTable,
    allowed: Collection[str],
    *,
    domains: Sequence[str] = (),
    has_data: bool = False,
) -> None:
    """Raise Failed if the release would refuse a value, or a Dockerfile that copies `.env`.

    `domains` are those of the listeners. A stack that `has_data` keeps the values that its data needs.
    """
    with private_folder() as folder:
        resolved = resolve(application, VariableStore(table, application).read(), folder)
        draft = Draft(
            application=application,
            model=resolved.model,
            folder=folder,
            variables=resolved.values,
            dotenv=resolved.dotenv,
            table=table,
            ask=cast("Any", None),  # There is no leader yet.
        )
        services = draft.model["services"]
        on_rds = [name for name, service in services.items() if service.get("x-quorate", {}).get("database")]
        findings = []
        if not has_data:
            host = default_host(draft, "", application.stack, domains)
            findings += first_release_findings(draft, f"https://{host}" if host else "", on_rds)
            findings += _short_passwords(draft, on_rds)
            findings += check_retyped_values(draft)
        findings += (finding for _, finding in literal_overrides(draft, resolved))
        for name in sorted(set(image_sources(draft).values())):
            findings += expected_dotenv(draft, name)
    policy = RefusalPolicy(strict=True, allowed=frozenset(allowed))
    if refused := list(filter(policy.refuses, findings)):
        lines = dict.fromkeys(f"  {finding.message} [{finding.code}]" for finding in refused)
        options = " ".join(sorted({f"--allow {finding.code}" for finding in refused}))
        summary = f"the cluster was not created, because the release of {application.stack} would be refused:"
        raise Failed("\n".join([summary, *lines, f"To accept a risk, pass {options}"]))


def _short_passwords(draft: Draft, on_rds: Collection[str]) -> Iterator[Finding]:
    code = "database-password-short"
    for name in on_rds:
        password = (draft.model["services"][name].get("environment") or {}).get("POSTGRES_PASSWORD")
        if password is not None and len(unescaped(password)) < SHORTEST_PASSWORD:
            cause = f"the password of {name} has fewer than {SHORTEST_PASSWORD} characters"
            remedy = f"{password_remedy(draft)}. {OLD_KEY_ADVICE.format(code=code)}"
            yield Finding(code, draft.application.service(name), cause, remedy)
