"""Read what a service's settings, Dockerfile and server configuration reveal about it."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from itertools import chain, islice
from pathlib import Path

from quorate.app.compose.cli import Model
from quorate.app.init.image_contents import copied_paths, dockerfile_of, dockerfile_text
from quorate.app.translate.mounted_files import MAX_FILES
from quorate.app.translate.sources import unescaped
from quorate.text_files import searchable_text

_SERVER_CONFIGURATION = re.compile(r"Caddyfile.*|.*\.(conf|cfg|ini|template|tpl|vcl)")
_SERVER_DIRECTORY = re.compile(r"/etc/(apache2|caddy|haproxy|nginx)\b")
"""Here, a file of any name can be configuration."""
_COMMENT = re.compile(r"^[ \t]*[#;].*", re.MULTILINE)
_BASE_IMAGE = re.compile(r"^[ \t]*FROM[ \t]+(?:--\S+[ \t]+)*(\S+)", re.IGNORECASE | re.MULTILINE)


def build_of(service: Model, services: Mapping[str, Model]) -> Model | None:
    """Return the build of a service's image, which may be another service's. None means ready-made."""
    # The two defaults differ, so that services without an image do not match each other.
    same_image = (other for other in services.values() if other.get("image", "") == service.get("image"))
    return next((other["build"] for other in chain([service], same_image) if "build" in other), None)


def image_names(service: Model) -> list[str]:
    """Return the image, or else each base image of the Dockerfile, without its registry, owner and tag."""
    images = [service.get("image", "")]
    if "build" in service:
        images = _BASE_IMAGE.findall(instructions(service["build"])) or images
    return [re.split("[:@]", image.rpartition("/")[2])[0] for image in images]


def instructions(build: Model) -> str:
    """Return a Dockerfile without its comments."""
    return _COMMENT.sub("", dockerfile_text(build).replace("\r", "\n"))


def variables_text(service: Model) -> str:
    """Return a line such as NAME=VALUE for each variable that has a value."""
    variables = service.get("environment") or {}
    return "\n".join(f"{name}={value}" for name, value in variables.items() if value)


def settings_text(service: Model) -> str:
    """Return the variables, the command, and the server configuration that is mounted or built in."""
    parts = [variables_text(service)]
    parts += [" ".join(service.get(key) or ()) for key in ("entrypoint", "command")]
    if "build" in service:
        parts.append(instructions(service["build"]))
    for file in islice(_configuration_files(service), MAX_FILES):
        parts.append(_COMMENT.sub("", searchable_text(file)))
    return "\n".join(parts)


def _configuration_files(service: Model) -> Iterator[Path]:
    binds = (mount for mount in service.get("volumes", ()) if mount["type"] == "bind")
    places = [(Path(unescaped(mount["source"])), mount["target"]) for mount in binds]
    if "build" in service:
        places.append((dockerfile_of(service["build"]).parent, ""))
        places += copied_paths(service["build"])
    for place, target in places:
        with suppress(OSError):
            for path in (place, *sorted(place.glob("*")), *sorted(place.glob("conf*/*"))):
                has_known_name = _SERVER_CONFIGURATION.fullmatch(path.name)
                if (_SERVER_DIRECTORY.search(target) or has_known_name) and os.path.isfile(path):  # noqa: PTH113
                    yield path
