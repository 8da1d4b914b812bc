"""The hazards of a switch that are known before the load, and the state on which consent depends."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate.app.routes.labels import routes_of
from quorate.app.variables.remedies import store_command
from quorate.app.variables.store import VariableStore
from quorate.contract.labels import LABEL_AUTH
from quorate.data.plans import Plan
from quorate.data.session import DataSession
from quorate.deploy.findings import Finding


def reviewed_state(session: DataSession) -> object:
    """Return the facts that must not change while the user decides."""
    record = session.record
    stores = {store.data.key for store in session.stores}
    return stores, {copy.name for copy in record.copies}, record.open_switch, session.is_stopped


def switch_hazards(session: DataSession, plan: Plan, delete_volumes: Sequence[str]) -> Sequence[Finding]:
    """Report the data that the switch would lose or publish. An interrupted switch has consent."""
    if plan.resumed:
        return ()
    application = session.application
    names = [application.service(application.short_name(name)) for name in delete_volumes]
    return [*session.pause.hazards(names), *_public_copy(session, plan)]


def _public_copy(session: DataSession, plan: Plan) -> Iterator[Finding]:
    """Refuse before the load, even without --start, because `start` must never refuse."""
    places = [*session.public_urls, *(f"a published port of {name}" for name in session.publishing_services)]
    if not plan.is_foreign or not places:
        return
    application = session.application
    steps = []
    command = application.command("deploy")
    if session.public_urls:
        label = f"{{deploy: {{labels: {{{LABEL_AUTH}: SITE_LOGIN}}}}}}"
        routes = routes_of({service.name: service.spec for service in session.services})
        names = {application.short_name(route.service) for route in routes if not route.login}
        services = ", ".join(f"{name}: {label}" for name in sorted(names))
        steps.append(f"require a login with `services: {{{services}}}`")
        command = f"{application.command('variables', 'set', 'SITE_LOGIN')} && {command}"
        is_stored = VariableStore(session.table, application).exists()
        command = store_command(application, command, is_stored=is_stored)
    if session.publishing_services:
        steps.append("remove the ports with `ports: !reset []`")
    remedy = f"In {application.overlay_name}, {' and '.join(steps)}. Then run `{command}`"
    if session.public_urls:
        remedy += ", and enter user:password"
    yield Finding(
        "public-copy",
        session.stack,
        f"it is public at {', '.join(places)}, and would serve data that may be production's",
        remedy,
    )
