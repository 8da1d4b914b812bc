"""Build, check and push a release's images."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, suppress
from functools import cache, cached_property, partial
from typing import Self

from quorate.app.build.bake import bake, bake_target
from quorate.app.build.image_checks import copied_dotenv, hidden_files, missing_files
from quorate.app.build.image_files import ImageFile, ImageFiles, open_image
from quorate.app.build.lab_images import builds_outside_lab, has_engine
from quorate.app.build.plan import BuiltImages, image_sources
from quorate.app.build.pruning import new_tag
from quorate.app.build.repositories import Repositories
from quorate.app.build.web_roots import built_secrets
from quorate.app.draft import Draft
from quorate.app.routes.lab_helper import lab_helper
from quorate.client.docker_config import build_environment
from quorate.client.programs import output_of
from quorate.contract.repositories import repository_path
from quorate.deploy.findings import Finding
from quorate.deploy.progress_events import BuildEvent
from quorate.deploy.stack_specs import container_of
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.stack_client import StackEngine

_CONTENT = ("architecture", "config", "rootfs")
"""The parts of an image's configuration that affect its containers."""


def build_images(
    draft: Draft,
    say: Callable[[str, str], None],
    approve: Callable[[Sequence[Finding]], None] = lambda _: None,
    check_draft: Callable[[], None] | None = None,
    cleanup: ExitStack | None = None,
) -> dict[str, str]:
    """Set each built service's image by digest, and return those images. Raises Failed if a build fails.

    `approve` gets the findings about the images before any is pushed, and raises to refuse them.
    `check_draft` logs in, fills the draft and raises to refuse it. If possible, it runs during the build.
    With `cleanup`, the local images are removed when that closes, so that the release need not wait.
    """
    # The cache makes every call after a successful one do nothing.
    check_once = cache(check_draft or (lambda: None))
    if not image_sources(draft):
        check_once()
        return {}
    if not Repositories(draft).registry:
        check_once()  # It reports that the cluster has no registry.
    with ExitStack() as own_cleanup:
        build = (cleanup or own_cleanup).enter_context(ImageBuild(draft, say))
        is_built = check_draft is not None and build.build_early(check_once)
        if not is_built:
            check_once()
            build.build()
        approve(build.check())
        return build.push()


class ImageBuild:
    """One build of a draft's images.

    Call `build`, `check` and `push` in a `with` block, whose end removes the local images.
    """

    def __init__(self, draft: Draft, say: Callable[[str, str], None]) -> None:
        self._draft = draft
        self._report = partial(say, draft.application.stack)
        self._ecr = Repositories(draft)
        self._tag = new_tag()
        self._sources = image_sources(draft)
        self._result = BuiltImages()
        self._cleanup = ExitStack()
        self._addresses: dict[str, str] = {}
        self._opened: dict[str, ImageFiles] = {}
        self._pusher = build_environment(draft.folder, self._ecr.login())
        # The user's Docker has the internet, but only the lab's builder reaches the lab's registry.
        self._is_relayed = builds_outside_lab(draft)
        self._builder = self._pusher
        if self._is_relayed:
            self._builder = build_environment(draft.folder, self._ecr.login(), local=True)
        self._is_loaded = bool(lab_helper()) or has_engine(self._builder)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def build(self) -> None:
        self._bake(self._platform, self._running)

    def build_early(self, meanwhile: Callable[[], None]) -> bool:
        """Build without asking the leader, for the last push's platform. Return whether that was right."""
        latest = {name: self._latest_image(name) for name in set(self._sources.values())}
        if not self._is_loaded:
            return False  # Without an engine, the build itself pushes.
        if not all(latest.values()):
            return False
        any_image = min(latest.values())
        config = self._ecr.configuration(any_image)
        if not config:
            return False
        platform = f"linux/{config['architecture']}"
        self._bake(platform, latest, meanwhile)
        meanwhile()
        return platform == self._platform

    def _latest_image(self, service: str) -> str:
        name = repository_path(self._draft.table.cluster, self._draft.application.stack, service)
        with suppress(Unknown):  # The repository does not exist before the first release.
            digests = self._ecr.tags(name)
            if pushes := [tag for tag in digests if tag.startswith("pushed-")]:
                latest_tag = max(pushes)
                return f"{self._ecr.registry}/{name}@{digests[latest_tag]}"
        return ""

    def _bake(
        self, platform: str, caches: Mapping[str, str], meanwhile: Callable[[], None] = lambda: None
    ) -> None:
        draft = self._draft
        names = sorted(set(self._sources.values()))
        targets = {name: bake_target(draft, name, self._sources) for name in names}
        self._addresses = {name: self._ecr.ensure(name, self._report) for name in names}
        for name, target in targets.items():
            target |= {"platforms": [platform], "tags": [self._tags[name]]}
            # Each image carries its build cache, so a new machine reuses the layers of an earlier release.
            target.setdefault("cache-to", []).append("type=inline")
            if name in caches and not self._is_relayed:
                target.setdefault("cache-from", []).append(f"type=registry,ref={caches[name]}")
        self._report(BuildEvent(f"building {', '.join(names)} for {platform}", names))
        self._cleanup.callback(self._remove_images, self._builder)
        bake(
            draft,
            targets,
            self._builder,
            self._report,
            push=not self._is_loaded,
            offline=not self._is_relayed,
            meanwhile=meanwhile,
        )

    def check(self) -> list[Finding]:
        draft = self._draft
        findings = self._result.findings
        if not self._is_loaded:
            cause = "the files in the images were not checked, because this machine has no Docker Engine"
            findings.append(Finding("check-skipped", draft.application.stack, cause))
            return findings
        for name in sorted(self._sources.keys() & draft.services.keys()):
            source = self._sources[name]
            build = draft.model["services"][source]["build"]
            read = partial(self._files, source)
            label, hidden = hidden_files(draft, name, read)
            self._result.hidden[name] = label
            findings += missing_files(draft, name, build, read)
            findings += hidden
            if name == source:
                findings += copied_dotenv(draft, name, build, read)
                findings += built_secrets(draft, name, build, read)
        return findings

    def push(self) -> BuiltImages:
        """Push exactly the images that were checked, and set them in the draft."""
        if self._is_relayed:
            self._report(BuildEvent("copying the built images to the lab", list(self._tags)))
            self._cleanup.callback(self._remove_images, self._pusher)
            output_of([*lab_helper(), "load", *self._tags.values()])
        if self._is_loaded:
            self._push_tags()
        pushed = {name: self._ecr.resolve(address, self._tag) for name, address in self._addresses.items()}
        self._report(BuildEvent(f"pushed {', '.join(pushed)}", list(pushed), "pushed"))
        for name in sorted(self._sources.keys() & self._draft.services.keys()):
            built = pushed[self._sources[name]]
            running = self._running.get(name)
            image = running if running and _same_content(self._ecr, running, built) else built
            self._draft.services[name]["image"] = image
            self._result[name] = image
        return self._result

    @property
    def _tags(self) -> dict[str, str]:
        return {name: f"{address}:{self._tag}" for name, address in self._addresses.items()}

    @cached_property
    def _platform(self) -> str:
        return f"linux/{self._draft.ask(StackEngine.architecture)}"  # A cluster has only one.

    @cached_property
    def _running(self) -> dict[str, str]:
        images = {name: container_of(spec).get("Image", "") for name, spec in self._draft.running.items()}
        return {name: image for name, image in images.items() if image.startswith(f"{self._ecr.registry}/")}

    def _push_tags(self) -> None:
        for name, tag in self._tags.items():
            self._report(BuildEvent(f"pushing {name}", [name]))
            try:
                output_of(["docker", "push", "--quiet", tag], env=self._pusher)
            except Failed as error:
                remedy = "No service was changed. Check the connection to ECR, and your permission to push"
                raise Failed(f"{error}. {remedy}") from None

    def _files(self, source: str, path: str) -> Iterator[ImageFile]:
        if source not in self._opened:
            image = open_image(self._tags[source], self._platform, self._builder)
            self._opened[source] = self._cleanup.enter_context(image)
        return self._opened[source].under(path)

    def _remove_images(self, environment: dict[str, str]) -> None:
        with suppress(Failed):  # A failed build has left none.
            output_of(["docker", "image", "rm", *self._tags.values()], env=environment)


def _same_content(ecr: Repositories, running: str, built: str) -> bool:
    """Equal images from different builders have different digests, because their cache records differ."""
    if running == built:
        return True
    old = ecr.configuration(running)
    new = ecr.configuration(built)
    return old is not None and new is not None and all(old.get(key) == new.get(key) for key in _CONTENT)
