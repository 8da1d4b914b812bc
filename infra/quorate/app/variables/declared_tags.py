"""Read a cluster's `tags` from its stack file, for variables that are stored before the cluster exists."""

from __future__ import annotations

from contextlib import suppress

from pydantic import TypeAdapter, ValidationError

from quorate.errors import UsageError
from quorate.pulumi_project import find_project
from quorate.settings.parsing import config_namespace
from quorate.settings.schema.fields import ScalarText, Text


def declared_tags(cluster: str, region: str) -> dict[str, str] | None:
    """Return None if no stack file here describes the cluster, or its tags are encrypted."""
    try:
        project = find_project()
    except UsageError:
        return None
    if project is None:
        return None
    for name in project.stacks():
        with suppress(UsageError, ValidationError):
            stack = project.stack(name)
            if stack.cluster == cluster and stack.region in (None, region):
                key = f"{config_namespace(stack.config, stack.project)}:tags"
                tags = stack.config.get(key, stack.defaults.get(key))
                return TypeAdapter(dict[Text, ScalarText]).validate_python(tags or {})
    return None
