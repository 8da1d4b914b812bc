"""Derive the requirement that installs this copy of Quorate into a project's virtual environment.

Installers record the source in `direct_url.json` (PEP 610). Projects are committed to version control, so
credentials are removed from the URL.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote, urlsplit

DISTRIBUTION = "quorate-swarm"


@dataclass(frozen=True)
class Requirement:
    """A line for requirements.txt, and what the user must do before it can be installed."""

    line: str
    warning: str = ""


# Quorate is not on PyPI, so a bare name could install somebody else's package.
UNKNOWN_SOURCE = Requirement(
    f"# {DISTRIBUTION} @ git+https://HOST/PATH@REVISION",
    "Quorate's install source is unknown. Put its git URL or wheel in requirements.txt before `pulumi up`.",
)


def installed_requirement() -> Requirement:
    """Return the requirement for the running installation."""
    records = (found.read_text("direct_url.json") for found in metadata.distributions(name=DISTRIBUTION))
    return requirement_from(next(filter(None, records), ""))


def requirement_from(direct_url: str) -> Requirement:
    """Return the requirement for the contents of a `direct_url.json`."""
    try:
        return _requirement(json.loads(direct_url))
    except (ValueError, KeyError, TypeError, AttributeError):
        return UNKNOWN_SOURCE


def _requirement(record: dict[str, Any]) -> Requirement:
    source = urlsplit(record["url"])
    host = source.netloc.rpartition("@")[2]
    # Over HTTPS the user name can be a token. Over SSH it is an account such as `git`.
    if source.scheme == "ssh" and source.username:
        host = f"{source.username}@{host}"
    url = f"{source.scheme}://{host}{quote(source.path, safe='/%+~')}"

    warning = ""
    if host != source.netloc or source.query:
        warning = (
            "Credentials and query parameters were removed from the URL in requirements.txt. Give pip access "
            "with a git credential helper or ~/.netrc."
        )
    elif source.scheme == "file" and not Path(unquote(source.path)).exists():
        warning = (
            f"Quorate was installed from {url}, which is gone. Edit requirements.txt before `pulumi up`."
        )

    if vcs := record.get("vcs_info"):
        url = f"{vcs['vcs']}+{url}@{vcs['commit_id']}"
    if subdirectory := record.get("subdirectory"):
        url += f"#subdirectory={quote(subdirectory)}"
    editable = record.get("dir_info", {}).get("editable")
    return Requirement(f"-e {url}" if editable else f"{DISTRIBUTION} @ {url}", warning)
