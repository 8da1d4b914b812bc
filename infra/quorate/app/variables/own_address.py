"""Recognize a variable that gives localhost as the site's own address."""

from __future__ import annotations

import re
from collections.abc import Set
from urllib.parse import urlsplit

_LOCAL = re.compile(
    r"((?P<scheme>https?|wss?)://)?"
    r"(([\w-]*\.)*localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\]|::1)"
    r"(:(?P<port>\d{1,5}))?(?P<path>/\S*)?",
    re.IGNORECASE,
)
_SITE = "APP|APPLICATION|CANONICAL|EXTERNAL|FRONTEND|PUBLIC|ROOT|SITE|WEB|WEBAPP"
_OWN_NAME = re.compile(rf"((BASE|{_SITE})_?)*(URL|URI|DOMAIN|ORIGIN)|(\w+_)?SITE_(ROOT|URL)")
"""These mean the site even with another port, which is often left over from a sample."""
_HOST_NAME = re.compile(
    r"(^|_)(DOMAIN(_NAME)?|(APPLICATION|CANONICAL|DEFAULT|EXTERNAL|PHX|PUBLIC|SITE|VIRTUAL)_HOST(NAME)?)$"
)
"""Only a name can identify a bare host. This excludes HOST and APP_HOST, which a server listens on."""
_LIST_NAME = re.compile(r"(ALLOWED|APPLICATION|TRUSTED)_(HOSTS|DOMAINS|ORIGINS)$")
_OTHER_PURPOSE = re.compile(r"(^|_)(BIND|DEV|HEALTH\w*|INTERNAL|LISTEN|PROXY|SMTP|E?MAIL|TEST|UPSTREAM)(_|$)")
_PLAIN_PATH = re.compile(r"([/_.-][a-z]{0,12}\d?)*")
"""Any other path may have a token."""
_LONGEST_VALUE = 2000


def public_value(name: str, value: str, url: str, ports: Set[int]) -> str | None:
    """Return the value for a site at `url`, or None if it is sound. `ports` are the site's on a laptop."""
    name = name.upper()
    if len(value) > _LONGEST_VALUE or _OTHER_PURPOSE.search(name):
        return None
    host = urlsplit(url).netloc
    if _LIST_NAME.search(name):
        return _extended_list(value, host)
    local = _LOCAL.fullmatch(value.strip())
    if local is None:
        return _extended_list(value, host) if _lists_port(value, ports) else None
    if _OWN_NAME.fullmatch(name):
        return _moved(local, host)
    if local["port"]:
        is_listener = local[0].startswith("0.0.0.0:") and not _HOST_NAME.search(name)
        is_site = int(local["port"]) in ports and not is_listener
    else:
        is_site = bool(local["scheme"] or _HOST_NAME.search(name))
    return _moved(local, host) if is_site else None


def _lists_port(value: str, ports: Set[int]) -> bool:
    """Return whether a value has only local origins, of which one is the site's. It is then safe to print."""
    entries = [_LOCAL.fullmatch(entry) for entry in re.findall(r"""[^\s,;"']+""", value.strip("[]"))]
    origins = [entry for entry in entries if entry and not entry["path"]]
    return len(origins) == len(entries) and any(int(origin["port"] or 0) in ports for origin in origins)


def _extended_list(value: str, host: str) -> str | None:
    """Add the host to a list that has no public name. Health checks may still need the local entries."""
    is_array = bool(re.match(r"""\[\s*["']""", value))
    entries = re.findall(r"""[^\s,;"']+""", value[1:-1] if is_array else value)
    local = [found for found in map(_LOCAL.fullmatch, entries) if found]
    others = [entry for entry in entries if not _LOCAL.fullmatch(entry)]
    if not local or not all(re.fullmatch(r"[\w-]+", entry) for entry in others):
        return None
    added = _moved(local[0], host)
    if is_array:
        return f'["{added}", {value[1:]}'
    separator = re.search(r"[,; ]", value)
    return f"{added}{separator[0]}{value}" if separator else added


def _moved(local: re.Match[str], host: str) -> str:
    path = local["path"] or ""
    if not _PLAIN_PATH.fullmatch(path):
        path = "/PATH"
    if not local["scheme"]:
        return f"{host}{path}"
    scheme = "wss" if local["scheme"].lower().startswith("ws") else "https"
    return f"{scheme}://{host}{path}"
