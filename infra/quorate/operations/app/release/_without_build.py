"""Choose the images of `deploy --no-build`, and find what it cannot apply. No I/O happens here."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping

from quorate.errors import Failed
from quorate.operations.app.application import Application
from quorate.operations.app.deployed.serving import StackHistory
from quorate.operations.app.variables._build_inputs import changed_build_variables
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.plan.migrations import has_succeeded
from quorate.operations.deploy.revisions import Revision
from quorate.operations.deploy.stack_specs import container_of
from quorate.swarm.state.migrations import is_migration, is_withdrawn
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState


def released_images(
    application: Application,
    names: Iterable[str],
    live: Mapping[str, Raw],
    release: Revision | None,
    is_built: Callable[[str], bool],
) -> dict[str, str]:
    """Return the image of each named service. Raises Failed unless the running release has all."""
    images = {}
    for name in sorted(names):
        service = application.service(name)
        image = _image(release.specs.get(service)) if release else ""
        if release is None or not is_built(image):
            raise Failed(f"{name} has no released image for --no-build. Run `quorate deploy` to build it")
        spec = live.get(service)
        if spec and _image(spec) != image:
            runs_once = service in release.migrations | release.finished
            if not runs_once and not is_migration(SwarmService(service, version=0, spec=spec)):
                raise Failed(
                    f"--no-build cannot choose an image for {name}, which no longer has that of revision "
                    f"{release.number}. Run `quorate deploy` or `quorate rollback {release.number}` first"
                )
            image = _image(spec)  # The data may have this image's schema.
        images[name] = image
    return images


def unreleased_migrations(
    state: StackState, history: StackHistory, is_built: Callable[[str], bool]
) -> set[str]:
    """Name the migrations that have not completed, and whose image belongs to no good release."""
    released = {
        _image(spec)
        for revision in history.revisions
        if revision.converged
        for name, spec in revision.specs.items()
        if not _is_left_over(name, revision)
    }
    migrations = (service for service in state.services if is_migration(service) and not service.is_global)
    return {
        service.name
        for service in migrations
        if is_withdrawn(service) or not has_succeeded(service, state)
        if is_built(_image(service.spec)) and _image(service.spec) not in released
    }


def stale_build(application: Application, release: Revision, values: Mapping[str, str]) -> Iterator[Finding]:
    if changed := changed_build_variables(application, release.facts.build_variables, values):
        cause = f"--no-build keeps images that were built with another value of {', '.join(changed):.300}"
        remedy = f"To build them with the present value, run `{application.command('deploy')}`"
        yield Finding("build-variable-changed", application.stack, cause, remedy)


def _is_left_over(name: str, revision: Revision) -> bool:
    """Return whether a revision has a migration that its own deployment did not run."""
    service = SwarmService(name, version=0, spec=revision.specs[name])
    is_copy = bool(revision.facts.restores) or revision.is_observed
    return is_migration(service) and (is_copy or is_withdrawn(service))


def _image(spec: Raw | None) -> str:
    return str(container_of(spec).get("Image", "")) if spec else ""
