"""Recognize secrets that other people can know. Unlike masking, this stays silent when in doubt."""

from __future__ import annotations

import re

_PASSWORD = re.compile(r"(PASSWORD|PASSWD|PASSPHRASE|(^|_)PASS|_PWD)$")
_KEY = re.compile(
    r"(^|_)(SECRET|SALT|TOKEN|KEY_BASE"
    r"|(ACCESS|API|APP|AUTH|ENCRYPTION|JWT|MASTER|PRIVATE|SECRET|SESSION|SIGNING)_?KEYS?)$"
)
_NOT_SECRET = re.compile(r"(^|_)(PUBLIC|PUBLISHABLE|VITE|REACT_APP|(PROXY|FASTCGI|UWSGI)_PASS)(_|$)")
_SWITCH_OR_REFERENCE = re.compile(
    r"true|false|yes|no|on|off|null|none|[01]?"
    r"|\.?(/[\w.-]{1,24}){2,}|(arn|file|https?):.*|\$.*",
    re.IGNORECASE,
)
_INSTRUCTION = re.compile(
    r"change.?(me|this|it\b)|replace.?(me|this|with)|insecure|placeholder|not.?(a.?|so.?)?secret"
    r"|^(your|generate|insert)[-_ ]|^<[\w -]+>$|^(.)\4*$",
    re.IGNORECASE,
)
_SAMPLE_WORD = re.compile(
    r"admin|bar|default|demo|development|dev|dummy|example|foo|here|jwt|key|local|long|mysql|my|passw[o0]rd"
    r"|pass|postgres|qwerty|random|root|sample|secret|secure|some|string|super|test|todo|token|top|user|very"
    r"|1234?5?6?7?8?9?0?|[-_ .!]",
    re.IGNORECASE,
)
_ISSUED = re.compile(
    r"SMTP|MAIL|STRIPE|(CLIENT|WEBHOOK|API)_SECRET|(API|ACCESS|PRIVATE)_?KEY|(?<!ADMIN_)TOKEN$"
)


def holds_secret(name: str, value: str) -> bool:
    name = name.upper()
    if _NOT_SECRET.search(name) or _SWITCH_OR_REFERENCE.fullmatch(value):
        return False
    return bool(_PASSWORD.search(name) or _KEY.search(name))


def is_placeholder(value: str) -> bool:
    return bool(_INSTRUCTION.search(value)) or not _SAMPLE_WORD.sub("", value)


def generator(name: str) -> str:
    """Return a command that prints a new value, or "" if another party issues it."""
    name = name.upper()
    if _ISSUED.search(name):
        return ""
    # A cipher's key must often have exactly 32 characters.
    is_short = _PASSWORD.search(name) or name.endswith(("APP_KEY", "ENCRYPTION_KEY"))
    return f"openssl rand -hex {16 if is_short else 32}"
