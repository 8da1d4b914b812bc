"""Check and build the application before its cluster exists and is billed."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial

from quorate.app.application import find_application
from quorate.app.build.without_cluster import fill_cache, planned_build
from quorate.app.checks.before_cluster import require_safe_values
from quorate.app.variables.resolve import RefusedByCompose
from quorate.contract.architectures import architecture_of
from quorate.errors import Failed, QuorateError, Unknown, UsageError
from quorate.image.platforms import ARCHITECTURES
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.data_records import read_records
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.steps import Step
from quorate.settings import Settings


def first_release_steps(
    account: Account, settings: Settings | None, allowed: Sequence[str], console: Console
) -> list[Step]:
    """Return the steps that build the application. Raises Failed if its release would be refused."""
    with suppress(RefusedByCompose, Unknown):  # Planning the build reports these.
        application = find_application()
        listeners = settings.ingress if settings else ()
        domains = [name for listener in listeners for name in listener.all_domains]
        has_data = _has_data(account, settings, application.stack)
        require_safe_values(application, account.table, allowed, domains=domains, has_data=has_data)
    return list(_build_steps(account, settings, console))


def _has_data(account: Account, settings: Settings | None, stack: str) -> bool:
    """Return whether the new cluster restores a backup, or takes over data that `down` has kept."""
    if settings and settings.backup and settings.backup.restore_from:
        return True
    record = read_records(account).get(stack)
    return bool(record and record.data)


def _build_steps(account: Account, settings: Settings | None, console: Console) -> Iterator[Step]:
    """Find a broken Dockerfile before anything is billed."""
    application = find_application()
    try:
        if settings is None:
            raise Failed("the nodes' architecture is unknown")
        with planned_build(application, account.table) as (_, targets):
            if not targets:
                return
    except RefusedByCompose as error:
        raise UsageError(f"{error}. Correct that, or create only the cluster with --no-deploy") from error
    except QuorateError as error:
        console.say(f"note: the application's images are built only after the cluster is created: {error}")
        return
    platform = f"linux/{ARCHITECTURES[architecture_of(settings.manager_types[0])]}"
    say = partial(console.event, application.stack)
    yield "build the application's images", partial(fill_cache, application, account.table, platform, say)
