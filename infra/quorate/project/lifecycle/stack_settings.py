"""Read the settings in a stack's file, where the checks report any mistake in them."""

from __future__ import annotations

from contextlib import suppress

from quorate.project.doctor.project_files import own_config, readable_config
from quorate.pulumi_project import Stack
from quorate.settings import Settings
from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused


def settings_of(stack: Stack, *, skip_encrypted: bool = False) -> Settings | None:
    """Return the stack's settings, or None if they are invalid, encrypted, or given in the program."""
    if not stack.has_settings:
        return None
    with suppress(SettingsRefused):
        config = readable_config(stack) if skip_encrypted else own_config(stack)
        return parse(config, project=stack.project, stack=stack.name)
    return None
