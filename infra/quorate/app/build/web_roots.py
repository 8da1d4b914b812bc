"""Find the env files and secrets that a web server would offer for download."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

from quorate.app.build.image_checks import ReadFiles
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.translate.mounted_files import WEB_ROOT
from quorate.app.translate.sources import Sources, unescaped
from quorate.app.variables.names import read_usage, written_models
from quorate.deploy.findings import Finding

_IMAGE_ROOTS = ("/usr/local/apache2/htdocs", "/usr/share/caddy", "/usr/share/nginx/html", "/var/www/html")
"""The document roots of the official httpd, Caddy, nginx and PHP images."""


def mounted_secrets(draft: Draft) -> Iterator[Finding]:
    """Report the private files that a directory mounted at a web root delivers."""
    sources = Sources(draft.application)
    private = [*draft.application.dotenv_files, *_private_files(draft)]
    for name, service in draft.services.items():
        copies = (*service.get("configs", ()), *service.get("secrets", ()))
        delivered = {unescaped(copy.get("target", "")) for copy in copies}
        mounts = draft.model["services"][name].get("volumes", ())
        # A mount of its own hides the file, or is the choice to publish it.
        delivered -= {unescaped(mount["target"]) for mount in mounts}
        for mount in mounts:
            if mount["type"] != "bind" or not WEB_ROOT.search(mount["target"]):
                continue
            directory = Path(unescaped(mount["source"]))
            root = unescaped(mount["target"])
            for file in private:
                if not file.is_relative_to(directory):
                    continue
                if str(root / file.relative_to(directory)) in delivered:
                    local = os.path.relpath(file, draft.application.root)
                    cause = f"{name} has {local:.200} in its web root {root:.200}, where visitors can read it"
                    remedy = "Move the file out of the mounted directory"
                    yield sources.mount_finding("secret-in-web-root", name, root, cause, remedy)


def built_secrets(draft: Draft, name: str, build: Model, read: ReadFiles) -> Iterator[Finding]:
    """Report the private files in a built image's web root. `copied_dotenv` looks for `.env` everywhere."""
    context = Path(unescaped(build.get("context", "")))
    private = [file for file in _private_files(draft) if file.is_relative_to(context) and file.is_file()]
    if not private:
        return
    for root in _IMAGE_ROOTS:
        for copy in read(root):
            alike = [file for file in private if file.name == copy.path.name]
            alike = [file for file in alike if file.stat().st_size == copy.size]
            if not (alike and copy.size and copy.content):
                continue
            content = copy.content.read()
            for file in alike:
                if file.read_bytes() == content:
                    cause = f"the image of {name} has {copy.path} in its web root, where visitors can read it"
                    remedy = f"Add the line `{file.relative_to(context)}` to .dockerignore"
                    path = ("services", name, "build")
                    yield Sources(draft.application).finding("secret-in-web-root", path, cause, remedy)


def _private_files(draft: Draft) -> list[Path]:
    """Return the files that the Compose files name as a secret or an `env_file`, except for `.env`."""
    application = draft.application
    files: set[Path] = set()
    for usage in read_usage(application, draft.model, written_models(application), draft.variables).values():
        files.update(usage.env_files)
    for secret in (draft.model.get("secrets") or {}).values():
        if "file" in secret:
            files.add(Path(unescaped(secret["file"])))
    return sorted(files.difference(application.dotenv_files))
