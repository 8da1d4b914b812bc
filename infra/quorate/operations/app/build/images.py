"""Build and push a release's images."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import partial

from quorate.docker_config import build_environment
from quorate.errors import Failed
from quorate.operations.app.build.bake import bake, bake_target
from quorate.operations.app.build.plan import image_sources
from quorate.operations.app.build.pruning import new_tag
from quorate.operations.app.build.repositories import Repositories
from quorate.operations.app.draft import Draft
from quorate.operations.deploy.stack_specs import container_of
from quorate.operations.programs import output_of
from quorate.swarm.docker.stack_client import StackEngine

_CONTENT = ("architecture", "config", "rootfs")
"""The parts of an image's configuration that affect its containers."""


def build_images(draft: Draft, say: Callable[[str, str], None]) -> dict[str, str]:
    """Set each built service's image by digest, and return those images. Raises Failed if a build fails."""
    if not (sources := image_sources(draft)):
        return {}
    ecr, tag, report = Repositories(draft), new_tag(), partial(say, draft.application.stack)
    platform = f"linux/{draft.ask(StackEngine.architecture)}"  # A cluster has only one.
    running = {name: container_of(spec).get("Image", "") for name, spec in draft.running.items()}
    running = {name: image for name, image in running.items() if image.startswith(f"{ecr.registry}/")}
    targets = {name: bake_target(draft, name, sources) for name in sorted(set(sources.values()))}
    addresses = {name: ecr.ensure(name) for name in targets}
    for name, target in targets.items():
        target |= {"platforms": [platform], "tags": [f"{addresses[name]}:{tag}"]}
        # Each image carries its build cache, so a new machine reuses the layers of the running release.
        target.setdefault("cache-to", []).append("type=inline")
        if name in running:
            target.setdefault("cache-from", []).append(f"type=registry,ref={running[name]}")
    report(f"building {', '.join(targets)} for {platform}")
    environment = build_environment(draft.folder, ecr.login())
    bake(draft, targets, environment, report)
    pushed = {name: ecr.resolve(address, tag) for name, address in addresses.items()}
    with suppress(Failed):  # Only Docker's default builder keeps a local image for each build.
        tags = (target["tags"][0] for target in targets.values())
        output_of(["docker", "image", "rm", *tags], env=environment)
    images = {}
    for name in sorted(sources.keys() & draft.services.keys()):
        built = pushed[sources[name]]
        unchanged = name in running and _same_content(ecr, running[name], built)
        draft.services[name]["image"] = images[name] = running[name] if unchanged else built
    return images


def _same_content(ecr: Repositories, running: str, built: str) -> bool:
    """Equal images from different builders have different digests, because their cache records differ."""
    if running == built:
        return True
    old, new = ecr.configuration(running), ecr.configuration(built)
    return old is not None and new is not None and all(old.get(key) == new.get(key) for key in _CONTENT)
