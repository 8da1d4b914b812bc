"""In the lab, use this machine's Docker to build and to pull, because the lab itself is offline."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator, Mapping
from tempfile import TemporaryFile

from docker.auth import INDEX_NAME, split_repo_name

from quorate.app.build.plan import image_sources
from quorate.app.draft import Draft
from quorate.app.init.image_contents import dockerfile_text
from quorate.app.routes.lab_helper import lab_helper
from quorate.deploy.findings import Finding

_OFFLINE = "QUORATE_LAB_OFFLINE"
_LAB_REGISTRY = "169.254.171.2:"
_ENGINE_SECONDS = 60


def has_engine(environment: Mapping[str, str]) -> bool:
    try:
        subprocess.run(
            ["docker", "version"], env=environment, capture_output=True, timeout=_ENGINE_SECONDS, check=True
        )
    except (OSError, subprocess.SubprocessError):
        return False
    return True


def _uses_own_docker() -> bool:
    return bool(lab_helper()) and not os.environ.get(_OFFLINE) and has_engine(os.environ)


def builds_outside_lab(draft: Draft) -> bool:
    """A Dockerfile that names the lab's registry can be built only in the lab."""
    builds = [draft.model["services"][name]["build"] for name in image_sources(draft).values()]
    texts = (dockerfile_text(build) + str(build.get("args")) for build in builds)
    return _uses_own_docker() and not any(_LAB_REGISTRY in text for text in texts)


def copy_to_lab(draft: Draft, *, is_copied: bool) -> Iterator[Finding]:
    """Serve each image that is not built from the lab's mirror. `is_copied` means that only names change."""
    if not _uses_own_docker():
        return
    plan = draft.plan
    built = image_sources(draft)
    names = dict[str, str]()
    ecr_registry = plan.ecr_registry if plan else ""
    in_lab = (_LAB_REGISTRY, f"{ecr_registry}/")
    for name, service in draft.services.items():
        image = service.get("image")
        if image and name not in built and not image.startswith(in_lab):
            names[image] = _mirrored_name(image)
            service["image"] = names[image]
    if is_copied:
        return
    for image, mirrored in names.items():
        # The helper reports its progress on standard error, and a failure on standard output.
        command = [*lab_helper(), "copy", image, mirrored]
        with TemporaryFile("w+") as output:
            with subprocess.Popen(
                command, stdout=output, stderr=subprocess.PIPE, text=True, errors="replace"
            ) as helper:
                sys.stderr.writelines(helper.stderr or ())  # Direct writes would corrupt the live display.
            output.seek(0)
            failure = output.read().strip()
        if helper.returncode:
            cause = f"{image} was not copied to the lab: {failure:.400}"
            yield Finding("other", draft.application.stack, cause)


def _mirrored_name(image: str) -> str:
    """Engines mirror only Docker Hub, and a copy has another digest."""
    name, _, digest = image.partition("@")
    registry, path = split_repo_name(name)
    if registry != INDEX_NAME:
        namespace = re.sub(r"[^a-z0-9]+", "-", registry.lower())
        name = f"{namespace}-copy/{path}"
    if not digest:
        return name
    short_digest = digest[-12:]
    has_tag = ":" in name
    return f"{name}-{short_digest}" if has_tag else f"{name}:{short_digest}"
