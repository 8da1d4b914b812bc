"""Decide which values are masked. One is shown only if both its name and its form are harmless."""

from __future__ import annotations

import re
from collections.abc import Mapping

_SECRET_NAME = re.compile(r"AUTH|CRED|KEY|PASS|PRIVATE|PW|SALT|SECRET|SIGN|TOKEN")
# The end of a name. The first group may follow anything, as in PGHOST; the rest must be whole words.
_PLAIN_NAME = re.compile(
    r"(NAME|USER|HOSTS?|PORT|DATABASE|DIR|PATH"
    r"|(^|_)(ADAPTER|APP|BACKEND|CLIENT|CONNECTION|DB|DOMAIN"
    r"|DRIVER|ENGINE|ENV|ENVIRONMENT|FOLDER|HOME|LANG|LEVEL|LOCALE|MODE|MODULE"
    r"|PROFILES|REGION|ROOT|TZ|VERSION|[GU]ID))$"
)
_PLAIN_WORD = re.compile(
    r"[A-Z]?[a-z]{0,15}[0-9]{0,2}"  # such as shop, Berlin or web01
    r"|[A-Z]{1,8}"  # such as UTC
    r"|[0-9]{1,5}"  # such as 5432
)
_COMMON = frozenset({"development", "false", "localhost", "none", "null", "production", "staging", "true"})


def secret_values(variables: Mapping[str, str | None]) -> list[bytes]:
    """Return the values to mask. Masking `DB_NAME=shop` would hide every path of a stack trace."""
    secrets = (value for name, value in variables.items() if value and is_secret(name, value))
    return [value.encode(errors="replace") for value in secrets]


def is_secret(name: str, value: str) -> bool:
    if value.lower() in _COMMON:
        return False
    if _SECRET_NAME.search(name.upper()) or not _PLAIN_NAME.search(name.upper()):
        return True
    return not _is_plain(value)


def looks_secret(name: str, value: str) -> bool:
    """Decide for a literal of the Compose files, which is harmless unless its name or form says otherwise."""
    if not is_secret(name, value):
        return False
    return bool(_SECRET_NAME.search(name.upper())) or not _is_plain(value)


def _is_plain(value: str) -> bool:
    return all(map(_PLAIN_WORD.fullmatch, re.split(r"[ ,./_-]", value)))
