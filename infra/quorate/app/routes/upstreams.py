"""Find an nginx that would keep sending requests to the tasks that a release has replaced."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.deploy.findings import Finding
from quorate.text_files import searchable_text

_SEARCHED_CHARACTERS = 100_000
_FIXED_UPSTREAM = re.compile(
    r"\b(?:(?:proxy|fastcgi|uwsgi)_pass|server)\s+(?:https?://)?(?P<host>[\w.-]++)"
    r"(?:(?!\sresolve\b)[^;$\n]){0,200};"  # With a variable or `resolve`, nginx looks the name up again.
)


def stale_upstreams(draft: Draft) -> Iterator[Finding]:
    """Report the names that nginx resolves only when it starts, unless they stand for a virtual IP."""
    changing = {f"tasks.{name}" for name in draft.services}
    for name, service in draft.services.items():
        if service.get("deploy", {}).get("endpoint_mode") == "dnsrr":
            changing.add(name)
    for name, service in draft.services.items():
        for host in sorted(changing.intersection(_fixed_upstreams(draft, service))):
            cause = (
                f"nginx in {name} resolves {host} only once, and that name has no virtual IP here, so "
                "requests fail when its tasks are replaced"
            )
            remedy = "See `quorate docs domains behind-nginx`"
            yield Finding("stale-upstream", draft.application.service(name), cause, remedy)


def _fixed_upstreams(draft: Draft, service: Model) -> Iterator[str]:
    for entry in service.get("configs") or ():
        with suppress(KeyError):  # An external config has no file.
            if "nginx" not in entry["target"]:
                continue
            path = Path(draft.document["configs"][entry["source"]]["file"].replace("$$", "$"))
            text = re.sub(r"#.*", "", searchable_text(path, _SEARCHED_CHARACTERS))
            groups = re.findall(r"\bupstream\s+([\w.-]+)", text)
            for match in _FIXED_UPSTREAM.finditer(text):
                if match[0].startswith("server") or match["host"] not in groups:
                    yield match["host"]
