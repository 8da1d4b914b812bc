"""The values that an application's services receive, and the file or variable that each comes from."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from quorate.app.application import Application
from quorate.app.compose.cli import Model
from quorate.app.init.zones import is_data_server
from quorate.app.translate.sources import Sources, unescaped
from quorate.app.variables.dotenv import local_values
from quorate.app.variables.names import Usage, read_usage, written_environment, written_models
from quorate.app.variables.remedies import store_command
from quorate.client.programs import output_of
from quorate.deploy.findings import Finding
from quorate.errors import Failed

_ONE_VARIABLE = re.compile(r"\$(\w+)|\$\{(\w+)(:?[-?][^}]*)?\}")
_SAMPLE_FILE = re.compile(r"example|sample|template|dist|default")


@dataclass(frozen=True, repr=False)
class Setting:
    """One entry of a service's environment or build arguments."""

    service: str
    name: str
    value: str
    section: str = "environment"


class ServiceValues:
    """The environments of an application's services, and the origin of each value."""

    def __init__(self, application: Application, model: Model, *, is_stored: bool) -> None:
        self.application = application
        self.model = model
        self.is_stored = is_stored
        self.settings = [
            Setting(service, name, unescaped(value))
            for service, definition in model["services"].items()
            for name, value in (definition.get("environment") or {}).items()
            if value is not None
        ]

    def variable(self, setting: Setting) -> str:
        """Return the variable that supplies the whole value, or "" if storing one would not change it."""
        written = self.as_written(setting)
        if setting.name not in written:
            usage = self.usage[setting.service]
            return setting.name if usage.reads_dotenv and setting.name not in usage.overridden else ""
        if written[setting.name] is None:
            return setting.name
        found = _ONE_VARIABLE.fullmatch(written[setting.name])
        return (found[1] or found[2]) if found else ""

    def as_written(self, setting: Setting) -> Model:
        """Return the section that has the setting, before interpolation."""
        if setting.section == "environment":
            return self.written[setting.service]
        return {setting.name: "", **written_environment(self._templates, setting.service, build=True)}

    def is_from_dotenv(self, setting: Setting) -> bool:
        """This also holds after the file has been imported."""
        return local_values(self.application.dotenv_files).get(self.variable(setting)) == setting.value

    def is_of_server(self, setting: Setting) -> bool:
        return is_data_server(self.model["services"][setting.service])

    def storing(self, command: str) -> str:
        """Return the step of a remedy that stores a variable with `command`."""
        return f"run `{store_command(self.application, command, is_stored=self.is_stored)}`"

    def finding(self, code: str, setting: Setting, cause: str, remedy: str) -> Finding:
        """Return a finding at the line that has the setting."""
        path = ("services", setting.service)
        assignment = rf"^{re.escape(setting.name)}(=|$)"
        place = self.sources.search(assignment, *path) or self.sources.locate(*path)
        return Finding(code, self.application.service(setting.service), cause, remedy, *place)

    @cached_property
    def sources(self) -> Sources:
        return Sources(self.application)

    @cached_property
    def _templates(self) -> list[Model]:
        return written_models(self.application)

    @cached_property
    def written(self) -> dict[str, Model]:
        """Each service's `environment` before interpolation."""
        return {name: written_environment(self._templates, name) for name in self.model["services"]}

    @cached_property
    def usage(self) -> dict[str, Usage]:
        values = local_values(self.application.dotenv_files)
        return read_usage(self.application, self.model, self._templates, values)

    @cached_property
    def committed(self) -> dict[str, Mapping[str, str]]:
        """The values of each env file that Git tracks, and of the samples beside the env files."""
        root = self.application.root
        used = set(self.application.dotenv_files).union(*(usage.env_files for usage in self.usage.values()))
        neighbors = {other for file in used for other in file.parent.glob("*env*")} - used
        files = [file for file in neighbors if _SAMPLE_FILE.search(file.name)]
        files += filter(_is_tracked, filter(os.path.isfile, used))
        return {os.path.relpath(file, root): local_values([file]) for file in sorted(files)}


def places(settings: Sequence[Setting]) -> str:
    """Name each setting and its services, for a message."""
    users: dict[str, list[str]] = {}
    for setting in settings:
        users.setdefault(setting.name, []).append(setting.service)
    return " and ".join(f"{name} of {', '.join(services)}" for name, services in users.items())


def _is_tracked(file: Path) -> bool:
    with suppress(Failed):
        return bool(output_of(["git", "-C", file.parent, "ls-files", "--", file.name]))
    return False
