"""Choose the images of `deploy --no-build`, and find what it cannot apply. No I/O happens here."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping

from quorate.app.application import Application
from quorate.app.deployed.serving import StackHistory
from quorate.app.release.running_release import running_release
from quorate.app.variables.build_inputs import changed_build_variables
from quorate.app.variables.resolve import Resolved
from quorate.deploy.findings import Finding
from quorate.deploy.revisions.store import Revision
from quorate.deploy.stack_specs import container_of, image_digest
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.services import Raw, SwarmService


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
            raise Failed(f"{name} has no released image for --no-build. Run {suggest('deploy')} to build it")
        spec = live.get(service)
        if spec and _image(spec) != image:
            runs_once = service in release.migrations | release.finished
            if not runs_once and not is_migration(SwarmService(service, version=0, spec=spec)):
                raise Failed(
                    f"--no-build cannot choose an image for {name}, which no longer has that of revision "
                    f"{release.number}. Run {suggest('deploy')} or "
                    f"{suggest('rollback', str(release.number))} first"
                )
            image = _image(spec)  # The data may have this image's schema.
        images[name] = image
    return images


def image_digests(application: Application, images: Mapping[str, str]) -> dict[str, str]:
    """Turn the images of a build into `RevisionFacts.images`."""
    return {application.service(name): image.rpartition("@")[2] for name, image in images.items()}


def built_images(history: StackHistory) -> dict[str, str]:
    """Return the running release's `RevisionFacts.images`. Its specs can have another release's migration."""
    release = running_release(history)
    if release is None:
        return {}
    if release.facts.images is not None:
        return release.facts.images
    for revision in reversed(history.revisions):
        is_copy = bool(revision.facts.restores) or revision.is_observed
        if revision.converged and revision.facts.release == release.facts.release and not is_copy:
            return {name: image_digest(spec) for name, spec in revision.specs.items()}
    return {}


def stale_build(application: Application, release: Revision, resolved: Resolved) -> Iterator[Finding]:
    built_with = release.facts.build_variables
    if changed := changed_build_variables(application, built_with, resolved.values, resolved.stored.versions):
        cause = f"--no-build keeps images that were built before a change of {', '.join(changed):.300}"
        remedy = f"To build them with the present value, run `{application.command('deploy')}`"
        yield Finding("build-variable-changed", application.stack, cause, remedy)


def _image(spec: Raw | None) -> str:
    return str(container_of(spec).get("Image", "")) if spec else ""
