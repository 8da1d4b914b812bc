"""Make a health check that calls its service by name call its own task.

Swarm adds a task to DNS only once it is healthy. Such a check would never pass in the first release, and
would test the previous task in later ones.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.translate.sources import Sources
from quorate.deploy.findings import Finding

_LOOPBACK = "127.0.0.1"
_BEFORE_HOST = (
    r"(?<!https)://(?:[^\s\0/@]*@)?"  # :// and an optional USER:PASSWORD@
    r"|[\s\0](?:-h|-z|--host)[\s\0=]"  # or an option, as in `pg_isready -h` or `nc -z`
)
"""The start of a URL, or an option that takes a host. NUL separates the arguments.

An HTTPS URL is left alone, because its certificate would not match another address.
"""
_BEFORE_ADDRESS = (
    r"(?<!-u)(?<!--user)(?<!:)"  # not after -u, --user or a colon
    r"[\s\0]"  # the gap between two words
    r"(?=[\w.-]+:\d)"  # before HOST:PORT
)
"""A bare HOST:PORT, but not USER:PASSWORD or a header's value."""
_AFTER_HOST = (
    r"(?=(?::[\w${}]+)?"  # such as :80 or :${PORT}
    r"(?:[\s\0/'\";]|$))"  # a separator, a path, a quote or the end
)
"""An optional port, which may be a variable, and then the end of the address."""


def check_own_task(draft: Draft, sources: Sources, name: str, *, is_routed: bool) -> Iterator[Finding]:
    service = draft.model["services"][name]
    check = draft.services[name].get("healthcheck", {})
    if not check.get("test"):
        return
    names = {name, service.get("container_name", name), service.get("hostname", name)}
    names |= _own_aliases(draft, name)
    # /etc/hosts has these names, but a routed service can lose its host name.
    names -= {re.split("[=:]", entry)[0] for entry in service.get("extra_hosts", ())}
    if not is_routed:
        names.discard(service.get("hostname"))
    if not names:
        return
    own = "|".join(map(re.escape, sorted(names)))
    pattern = f"({_BEFORE_HOST}|{_BEFORE_ADDRESS})(?:{own}){_AFTER_HOST}"
    command = "\0".join(check.get("test", ()))
    # Keep the text before the name, which is group 1.
    test, count = re.subn(pattern, rf"\g<1>{_LOOPBACK}", command)
    if count:
        check["test"] = test.split("\0")
        cause = f"the health check of {name} calls {_LOOPBACK}, because its name has only healthy tasks"
        yield sources.finding("other", ("services", name, "healthcheck", "test"), cause)


def _own_aliases(draft: Draft, name: str) -> set[str]:
    """Return the network aliases that no other service has. `init` turns fixed names into those."""
    services = draft.model["services"]
    own = _aliases(services[name])
    if not own:
        return own
    return own.difference(*({key, *_aliases(other)} for key, other in services.items() if key != name))


def _aliases(service: Model) -> set[str]:
    networks = filter(None, service.get("networks", {}).values())
    return {alias for network in networks for alias in network.get("aliases", ())}
