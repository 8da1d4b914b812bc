"""Put a service's routes behind the `user:password` in a stored variable.

- Labels and the router get only a hash, and the router checks it in the service's own backend.
- `set_routes` keeps a login until a release has converged without it, and then warns.
- Whatever cannot apply the login does not route the service; see `LABEL_PROTECTED_HOST` and claim_format.py.
- Quorate's own requests log in as a visitor does, so no header and no address is exempt.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from quorate.app.draft import Draft
from quorate.app.routes.labels import Route, required_logins, serving_route
from quorate.app.routes.stored_logins import login_hash
from quorate.app.variables.remedies import store_command
from quorate.app.variables.store import check_variable
from quorate.contract.labels import (
    LABEL_AUTH,
    LABEL_HOST,
    LABEL_LOGIN,
    LABEL_PORT,
    LABEL_PROTECTED_HOST,
    NO_LOGIN,
)
from quorate.deploy.findings import Finding
from quorate.errors import UsageError

LOGIN_REMOVED = "login-removed"
_SWITCHES = frozenset({"true", "false", "yes", "no", "on", "off", "none", "null"})
_HASH = re.compile(
    r"\$+[\w-]+\$.{20,}"  # crypt's form, such as $apr1$ or $2y$, also with Compose's doubled $
    r"|\{[A-Z0-9-]+\}.{20,}"  # or LDAP's, such as {SHA}
)
_NEXT_USER = re.compile(r"[,; ][\w.@-]+:.")


def protect_routes(draft: Draft) -> Iterator[Finding]:
    """Replace each login's hosts label, and add its hash. Call it once the hosts are final."""
    for name in draft.services:
        labels = draft.labels(name)
        if labels.get(LABEL_AUTH) == NO_LOGIN:
            del labels[LABEL_AUTH]  # On a deployed service, any value closes its routes.
        if LABEL_AUTH not in labels:
            continue
        if LABEL_HOST in labels:
            labels[LABEL_PROTECTED_HOST] = labels.pop(LABEL_HOST)
        if problem := _problem(draft, name):
            labels[LABEL_AUTH] = ""  # It may be the password itself, and the preview shows labels.
            yield problem
        else:
            labels[LABEL_LOGIN] = login_hash(draft.application.stack, draft.variables[labels[LABEL_AUTH]])
            yield from _doubts(draft, name)


def _problem(draft: Draft, name: str) -> Finding | None:
    labels = draft.labels(name)
    subject = draft.application.service(name)
    variable = labels[LABEL_AUTH]
    if LABEL_PORT not in labels:
        cause = f"{name} has no {LABEL_PORT}, so its {LABEL_AUTH} would protect nothing"
        return Finding("invalid-route", subject, cause, "Move the label to the service that visitors reach")
    forms = f"Write `{LABEL_AUTH}: SITE_LOGIN`, for example. For no login, write `{LABEL_AUTH}: {NO_LOGIN}`"
    try:
        check_variable(variable)
    except UsageError:
        cause = f"{name}: invalid {LABEL_AUTH}: expected a variable's name, without $ and without its value"
        return Finding("invalid-route", subject, cause, forms)
    command = draft.application.command("variables", "set", variable)
    command = store_command(draft.application, command, is_stored=draft.dotenv is not None)
    remedy = f"Store user:password with `{command}`"
    if draft.dotenv is None or variable not in draft.variables:
        if variable.lower() in _SWITCHES:
            cause = f"{LABEL_AUTH} of {name} takes the name of a stored variable, and is not a switch"
            return Finding("variable-missing", subject, cause, forms)
        cause = f"{LABEL_AUTH} of {name} needs {variable}, which is not stored"
        return Finding("variable-missing", subject, cause, remedy)
    user, _, password = draft.variables[variable].partition(":")
    if not (user and password and (user + password).isprintable()):
        cause = f"{LABEL_AUTH} of {name} needs {variable} to be one line of the form user:password"
        return Finding("invalid-route", subject, cause, remedy)
    return None


def _doubts(draft: Draft, name: str) -> Iterator[Finding]:
    """Quorate logs in with the same text, so a release cannot notice these. Never quote any part of it."""
    variable = draft.labels(name)[LABEL_AUTH]
    user, _, password = draft.variables[variable].partition(":")
    doubts = {
        "looks like a hash, so visitors would have to type the hash": _HASH.match(password.strip()),
        "has a space around its user or password, which visitors would have to type": (
            user != user.strip() or password != password.strip()
        ),
        "seems to name a second user, but all after the first colon is one password": (
            _NEXT_USER.search(password)
        ),
    }
    command = draft.application.command("variables", "set", variable)
    remedy = f"Store one user:password in plain text with `{command}`, and deploy again"
    for doubt in filter(doubts.get, doubts):
        cause = f"the login in {variable} {doubt}"
        yield Finding("login-value", draft.application.service(name), cause, remedy)


def public_paths(draft: Draft, routes: Sequence[Route], declared: Collection[str]) -> Iterator[Finding]:
    """Report the public paths below a login, except those of the services that are `declared` public."""
    app = draft.application
    for route in routes:
        name = app.short_name(route.service)
        if route.login or not route.path or name in declared:
            continue
        parent = serving_route(route, (other for other in routes if other.address != route.address))
        if parent and parent.login:
            cause = f"https://{route.address} is public, although https://{parent.address} requires a login"
            variable = draft.labels(app.short_name(parent.service))[LABEL_AUTH] or "SITE_LOGIN"
            remedy = (
                f"Add `{LABEL_AUTH}: {variable}` to the deploy.labels of {name} in {app.overlay_name}. "
                f"To leave it public, add `{LABEL_AUTH}: {NO_LOGIN}`"
            )
            yield Finding("login-partial", route.service, cause, remedy)


def removed_logins(old: Sequence[Route], new: Sequence[Route]) -> Iterator[Finding]:
    """Report the URLs that become public in place of ones that required a login."""
    protected = [route for route in old if route.login]
    still_protected = required_logins(new)
    # A service may get another name and another host in the same release.
    is_any_lost = any(route.address not in still_protected for route in protected)
    services = {route.service for route in protected}
    was_protected = required_logins(old)
    public = {(route.address, route.service) for route in old if route.address not in was_protected}
    for route in new:
        if route.address in still_protected:
            continue
        if route.service in services or (is_any_lost and (route.address, route.service) not in public):
            yield _opened(route.address, route)


def uncovered_addresses(old: Sequence[Route], new: Sequence[Route]) -> Iterator[Finding]:
    """Report the protected addresses that lose their own route, and so reach a public service above them."""
    for route in old:
        if route.login and (successor := serving_route(route, new)) and not successor.login:
            yield _opened(route.address, successor)


def _opened(address: str, serving: Route) -> Finding:
    cause = f"https://{address} will be public, without the login that {serving.stack} had"
    remedy = f"To require a login, deploy with {LABEL_AUTH} on that address's service"
    return Finding(LOGIN_REMOVED, serving.service, cause, remedy)


def restored_passwords(old: Sequence[Route], restored: Sequence[Route]) -> Iterator[Finding]:
    """Report the services whose earlier password works again after a rollback."""
    logins = {route.login for route in old if route.login}
    changed = {route.service for route in restored if route.login and route.login not in logins}
    for service in sorted(changed) if logins else ():
        cause = f"the login of {service} will accept its earlier password"
        yield Finding(LOGIN_REMOVED, service, cause, "To apply the stored one, deploy again")
