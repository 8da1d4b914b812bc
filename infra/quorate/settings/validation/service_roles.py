"""Validate the inline statements of service roles, which IAM would reject only halfway through an update.

Source: "Grammar of the IAM JSON policy language" (IAM User Guide).
"""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Iterator, Mapping, Sequence

from quorate.settings.problems import Problem
from quorate.settings.schema.cluster import Settings

LONGEST_POLICY = 10_000
"""A role's inline policies share 10,240 characters. The rest is for the policy of `egress: endpoints`."""
_ELEMENTS = ("Sid", "Effect", "Action", "NotAction", "Resource", "NotResource", "Condition")
_LISTS = {
    "Action": (re.compile(r"\*|[A-Za-z0-9-]+:[A-Za-z0-9*?]+"), "an action such as s3:GetObject"),
    "Resource": (re.compile(r"\*|arn:([^:]*:){4}.+"), "* or an ARN such as arn:aws:s3:::uploads/*"),
}


def service_role_problems(settings: Settings) -> Iterator[Problem]:
    """A service role's statements need an Action and a Resource, and can total 10,000 characters."""
    for name, role in settings.service_roles.items():
        key = f"serviceRoles.{name}.statements"
        statements = role.inline_statements
        for position, statement in enumerate(statements):
            earlier_sids = [earlier.get("Sid") for earlier in statements[:position]]
            yield from _statement_problems(f"{key}[{position}]", statement, earlier_sids)
        size = len("".join(json.dumps({"Version": "2012-10-17", "Statement": statements}).split()))
        if size > LONGEST_POLICY:
            yield Problem(
                key,
                f"({size} characters)",
                f"must have at most {LONGEST_POLICY} characters without whitespace",
                "IAM limits a role's inline policies; move some statements to a managed policy",
            )


def _statement_problems(
    key: str, statement: Mapping[str, object], earlier_sids: Sequence[object]
) -> Iterator[Problem]:
    unknown = [element for element in statement if element not in _ELEMENTS]
    for element in unknown:
        nearest = difflib.get_close_matches(element.title(), _ELEMENTS, n=1)
        limit = f"unknown key (did you mean {nearest[0]}?)" if nearest else "unknown key"
        yield Problem(f"{key}.{element}", statement[element], limit, f"valid keys are {', '.join(_ELEMENTS)}")
    if unknown:
        return
    if statement["Effect"] not in ("Allow", "Deny"):
        yield Problem(f"{key}.Effect", statement["Effect"], "must be Allow or Deny", "IAM is case-sensitive")
    sid = statement.get("Sid", "")
    if not isinstance(sid, str) or not re.fullmatch("[A-Za-z0-9]*", sid) or (sid and sid in earlier_sids):
        yield Problem(f"{key}.Sid", sid, "must be unique letters and digits", "change or remove it")
    for element in _LISTS:
        yield from _list_problems(key, statement, element)
    if not _is_condition(condition := statement.get("Condition", {})):
        example = "for example, {StringEquals: {s3:prefix: public/}}"
        yield Problem(f"{key}.Condition", condition, "must map operators to keys and values", example)


def _list_problems(key: str, statement: Mapping[str, object], element: str) -> Iterator[Problem]:
    """Check that a statement has either `element` or its negation, with valid entries."""
    pattern, expected = _LISTS[element]
    present = [name for name in (element, f"Not{element}") if name in statement]
    if len(present) != 1:
        limit = f"must have either {element} or Not{element}"
        yield Problem(key, statement, limit, f"IAM requires {expected}")
        return
    value = statement[present[0]]
    for entry in value if isinstance(value, list) and value else [value]:
        if not isinstance(entry, str) or not pattern.fullmatch(entry):
            yield Problem(f"{key}.{present[0]}", entry, f"must be {expected}", "use a list for several")


def _is_condition(condition: object) -> bool:
    if not isinstance(condition, dict) or not all(isinstance(keys, dict) for keys in condition.values()):
        return False
    values = [value for keys in condition.values() for value in keys.values()]
    entries = [entry for value in values for entry in (value if isinstance(value, list) else [value])]
    return all(isinstance(entry, str | int | float) for entry in entries)
