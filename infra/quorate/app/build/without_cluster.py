"""Build an application's images before its cluster exists. The result is only BuildKit's cache."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, cast

from quorate.app.application import Application
from quorate.app.build.bake import bake, bake_target
from quorate.app.build.lab_images import builds_outside_lab, has_engine
from quorate.app.build.plan import image_sources
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.init.image_contents import dockerfile_text
from quorate.app.private_folder import private_folder
from quorate.app.variables.build_inputs import build_variables
from quorate.app.variables.resolve import resolve
from quorate.app.variables.store import VariableStore
from quorate.client.docker_config import BUILD_HOST_VARIABLE, build_environment
from quorate.client.request_table import RequestTable
from quorate.errors import Failed


@contextmanager
def planned_build(application: Application, table: RequestTable) -> Iterator[tuple[Draft, dict[str, Model]]]:
    """Yield the release's draft and targets. Raises a QuorateError if only the release can build them."""
    with private_folder() as folder:
        stored = VariableStore(table, application).read()
        resolved = resolve(application, stored, folder)
        if missing := (resolved.unset - stored.unset) & build_variables(application):
            raise Failed(f"these variables have no value: {', '.join(sorted(missing))}")
        draft = Draft(
            application=application,
            model=resolved.model,
            folder=folder,
            variables=resolved.values,
            dotenv=resolved.dotenv,
            table=table,
            ask=cast("Any", None),  # There is no leader yet.
        )
        sources = image_sources(draft)
        targets = {name: bake_target(draft, name, sources) for name in sorted(set(sources.values()))}
        for name, target in targets.items():
            target.pop("cache-to", None)  # Only a release publishes anything.
            dockerfile = dockerfile_text(draft.model["services"][name]["build"])
            # A context that is not absolute is a URL, whose Dockerfile cannot be read.
            if ".dkr.ecr." in json.dumps(target) + dockerfile or not Path(target["context"]).is_absolute():
                raise Failed(f"the build of {name} may need the cluster's registry")
        if targets and os.environ.get(BUILD_HOST_VARIABLE) and not has_engine(_builder(draft)):
            raise Failed(f"{BUILD_HOST_VARIABLE} does not respond")
        yield draft, targets


def fill_cache(
    application: Application, table: RequestTable, platform: str, say: Callable[[str], None]
) -> None:
    """Raises Failed if the build fails."""
    with planned_build(application, table) as (draft, targets):
        for target in targets.values():
            target["platforms"] = [platform]
        say(f"building {', '.join(targets)} for {platform}")
        bake(draft, targets, _builder(draft), say, push=None, offline=not builds_outside_lab(draft))


def _builder(draft: Draft) -> dict[str, str]:
    return build_environment(draft.folder, None, local=builds_outside_lab(draft))
