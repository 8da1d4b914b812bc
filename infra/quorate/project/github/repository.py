"""Look up the numeric IDs that GitHub puts in a repository's OpenID Connect tokens."""

from __future__ import annotations

import os
import re
import urllib.error
import urllib.request
from dataclasses import dataclass
from http import HTTPStatus
from http.client import HTTPException

from quorate.client.https import https_context
from quorate.contract.codec import convert, parse_object
from quorate.errors import Refused, Unknown, UsageError
from quorate.settings.schema.github import REPOSITORY

_API = "https://api.github.com"
_TIMEOUT_SECONDS = 15
_MAX_BYTES = 2**20
_BY_HAND = "set github.ownerId and github.repositoryId in the stack file"
_DENIALS = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND)


@dataclass(frozen=True)
class Repository:
    """A repository. `name` is OWNER/REPO with GitHub's capitalization."""

    name: str
    owner_id: int
    repository_id: int
    default_branch: str


def resolve_repository(name: str) -> Repository:
    """Ask GitHub for a repository. A private one needs GH_TOKEN or GITHUB_TOKEN.

    Raises Refused if it is not visible or has another name now, and Unknown without a usable response.
    """
    request = _request(name)
    subject = f"GitHub repository {name}"
    try:
        with urllib.request.urlopen(request, timeout=_TIMEOUT_SECONDS, context=https_context()) as response:  # noqa: S310
            raw = parse_object(response.read(_MAX_BYTES))
        ids = {"owner_id": raw["owner"]["id"], "repository_id": raw["id"]}
        found = convert(raw | ids | {"name": raw["full_name"]}, Repository)
    except (OSError, HTTPException, ValueError, KeyError, TypeError) as error:
        if isinstance(error, urllib.error.HTTPError) and error.code in _DENIALS:
            step = f"Check the name. If it is private, run `export GH_TOKEN=$(gh auth token)`, or {_BY_HAND}"
            raise Refused(
                subject, "must be readable", f"GitHub returned status {error.code}", step
            ) from error
        raise Unknown(f"{subject}: no usable response ({error!r:.200}). Try again, or {_BY_HAND}") from error
    # After a transfer, the old name redirects to a repository that another account may control.
    if found.name.lower() != name.lower():
        step = "If you trust that repository, put its name in github.repository"
        raise Refused(subject, "must be its current name", f"it has moved to {found.name!r:.150}", step)
    return found


def _request(name: str) -> urllib.request.Request:
    api = os.environ.get("GITHUB_API_URL") or _API
    token = (os.environ.get("GH_TOKEN") or os.environ.get("GITHUB_TOKEN") or "").strip()
    if not re.fullmatch(REPOSITORY, name):
        raise UsageError(f"invalid repository {name!r:.80}: expected OWNER/REPO, without a URL")
    if not re.fullmatch(r"https://[\w.:/-]+|http://127\.0\.0\.1:\d+/?", api):
        raise UsageError(f"invalid GITHUB_API_URL: expected an HTTPS URL such as {_API}")
    if not re.fullmatch("[!-~]*", token):
        raise UsageError("invalid GH_TOKEN or GITHUB_TOKEN: expected one line without spaces")
    headers = {"Accept": "application/vnd.github+json", "User-Agent": "quorate"}
    request = urllib.request.Request(f"{api.rstrip('/')}/repos/{name}", headers=headers)  # noqa: S310
    if token:
        request.add_unredirected_header("Authorization", f"Bearer {token}")
    return request
