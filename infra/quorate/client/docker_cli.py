"""Make Docker CLI 29.0 to 29.2 work with engines older than 25, whose API version they do not negotiate."""

from __future__ import annotations

import os
import re

from quorate.client.programs import output_of

API_VARIABLE = "DOCKER_API_VERSION"
LOWEST_NEGOTIATED = (1, 44)
CONTEXT_WARNING = (
    "warning: Docker CLI 29.0 to 29.2 cannot negotiate with engines older than 25. If it reports that the "
    f"client is too new, set {API_VARIABLE}=1.41 or upgrade the CLI to 29.3 or later"
)


def needs_api_override() -> bool:
    """Return whether the installed CLI is affected, and the user has not chosen an API version."""
    if os.environ.get(API_VARIABLE):
        return False
    return re.search(r"version v?29\.[012]\.", output_of(["docker", "--version"])) is not None


def api_override(engine_api: str) -> dict[str, str]:
    """Return the environment variables that any CLI needs for an engine with this API version."""
    return {API_VARIABLE: engine_api} if parse_api_version(engine_api) < LOWEST_NEGOTIATED else {}


def parse_api_version(version: str) -> tuple[int, ...]:
    return tuple(map(int, version.split(".")))
