"""Decide what to build, and report what stands in the way. Nothing here builds or pushes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

from quorate.app.build.bake import unsupported_keys
from quorate.app.build.image_checks import (
    LABEL_HIDDEN,
    dotenv_finding,
    is_published,
    local_dotenvs,
    recorded_hidden,
    unstored_data,
)
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.init.image_contents import dockerfile_of, paths_in_image
from quorate.app.translate.sources import unescaped
from quorate.contract.repositories import repository_path
from quorate.deploy.findings import Finding
from quorate.suggestions import suggest

UNBUILT_TAG = ":to-be-built"


class BuiltImages(dict[str, str]):
    """The pushed image of each service, and the results of checking them, which the final draft repeats."""

    def __init__(self) -> None:
        super().__init__()
        self.findings: list[Finding] = []
        self.hidden: dict[str, str] = {}


def image_sources(draft: Draft) -> dict[str, str]:
    """Map each service that runs a built image to the service whose `build` produces it.

    Equal builds share one image, so that it is uploaded once. It is named after a server, if one uses it.
    """
    services: dict[str, Model] = draft.model.get("services", {})
    names = {name for name in services if services[name].get("build")}
    servers = {name for name in names if services[name].get("ports")}
    built = sorted(servers) + sorted(names - servers)
    sources = {}
    by_image: dict[str, str] = {}
    for name in built:
        build = services[name]["build"]
        sources[name] = next(other for other in built if services[other]["build"] == build)
        for image in _image_names(draft, name):
            by_image.setdefault(image.removesuffix(":latest"), sources[name])
    for name, service in services.items():
        if source := by_image.get(service.get("image", "").removesuffix(":latest")):
            sources.setdefault(name, source)
    return sources


def plan_images(draft: Draft, images: Mapping[str, str] | None = None) -> Iterator[Finding]:
    """Give the built services the `images` from `build_images`, or before that a placeholder.

    Only a build shows whether the source has changed, so the checks must assume that it has.
    """
    sources = {name: source for name, source in image_sources(draft).items() if name in draft.services}
    stack = draft.application.stack
    cluster = draft.table.cluster
    names = ", ".join(sorted(sources))
    checked = images if isinstance(images, BuiltImages) else BuiltImages()
    for name, source in sources.items():
        placeholder = repository_path(stack, source) + UNBUILT_TAG
        draft.services[name]["image"] = images[name] if images else placeholder
        if hidden := checked.hidden.get(name, recorded_hidden(draft, name)):
            draft.labels(name)[LABEL_HIDDEN] = hidden
    yield from unstored_data(draft, sources)
    yield from checked.findings
    if sources and not images:
        plan = draft.plan
        if not plan or not plan.ecr_registry:
            cause = (
                f"cluster {cluster} cannot pull the image of {names} from ECR, because it does not set `ecr`"
            )
            remedy = f"In its project, run `pulumi config set quorate:ecr true`, then {suggest('up')}"
            yield Finding("ecr-disabled", stack, cause, remedy)
        if running := ", ".join(sorted(sources.keys() & draft.running.keys())):
            cause = f"this assumes a new image for {running}. If the source is unchanged, the image stays"
            yield Finding("image-not-built", stack, cause)
    for source in sorted(set(sources.values())):
        yield from _build_findings(draft, source)
        if not images:
            yield from (replace(found, is_advice=True) for found in expected_dotenv(draft, source))


def check_builds(draft: Draft) -> Iterator[Finding]:
    """Yield the findings of `plan_images` that can refuse a release, and that need no cluster."""
    sources = image_sources(draft)
    yield from unstored_data(draft, sources)
    for source in sorted(set(sources.values())):
        yield from _build_findings(draft, source)


def _build_findings(draft: Draft, name: str) -> Iterator[Finding]:
    build = draft.model["services"][name]["build"]
    service = draft.application.service(name)
    for key in unsupported_keys(build):
        yield Finding("ignored-setting", service, f"{name} is built without build.{key}", "Remove the key")
    context = Path(unescaped(build.get("context", "")))
    dockerfile = dockerfile_of(build)
    # A context that is not absolute is a URL.
    if context.is_absolute() and not dockerfile.is_file() and not build.get("dockerfile_inline"):
        cause = f"{name} cannot be built, because {dockerfile} does not exist"
        yield Finding("no-image", service, cause, "Correct its build.context or build.dockerfile")


def expected_dotenv(draft: Draft, name: str) -> Iterator[Finding]:
    """Before the build, only the Dockerfile can be read."""
    build = draft.model["services"][name]["build"]
    for file in local_dotenvs(draft, build):
        paths = paths_in_image(build, file)
        if paths and not is_published(draft, build, file):
            path = paths[0]
            cause = (
                f"the Dockerfile of {name} seems to copy .env to {path}. A release checks the image itself"
            )
            yield dotenv_finding(draft, name, build, file, cause)


def _image_names(draft: Draft, name: str) -> list[str]:
    """Return the names by which other services can refer to a service's built image."""
    service = draft.model["services"][name]
    tags = service["build"].get("tags", ())
    if service.get("image"):
        return [service["image"], *tags]
    # Compose names an image after its project, which on a laptop is the directory.
    application = draft.application
    projects = (application.root.name, application.name, application.stack)
    defaults = [f"{project}-{name}".lower() for project in projects]
    return [*defaults, *tags]
