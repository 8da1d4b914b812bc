"""Compare a built image with what its services expect of it. The image decides, not its Dockerfile."""

from __future__ import annotations

import hashlib
import os
import shlex
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path, PurePosixPath

from quorate.app.application import OVERLAY_FILE
from quorate.app.build.image_files import ImageFile
from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.init.image_contents import (
    ignore_file_of,
    ignore_rule,
    is_in_layer,
    is_kept_by_name,
    keep_line,
)
from quorate.app.init.source_mounts import data_directories, needed_files
from quorate.app.translate.mounted_files import PLACEHOLDERS, repository_of
from quorate.app.translate.sources import Sources, unescaped
from quorate.deploy.findings import Finding
from quorate.plurals import counted
from quorate.yaml_limits import read_limited

LABEL_HIDDEN = "quorate.app.hidden"
"""For each volume of a service, MOUNT:FILES, the digests of the mount and of the image's files below it."""
ReadFiles = Callable[[str], Iterable[ImageFile]]
"""Returns an image's files at or below a path."""
_LARGEST_DOTENV = 1024 * 1024
_CHUNK_BYTES = 1024 * 1024
_REMOVE_MOUNT = "remove the mount with `volumes: !override [...]`"


def missing_files(draft: Draft, name: str, build: Model, read: ReadFiles) -> Iterator[Finding]:
    sources = Sources(draft.application)
    for mount in _dropped_binds(draft, sources, name):
        source = Path(unescaped(mount["source"]))
        target = unescaped(mount["target"])
        needed = list(needed_files(draft.model["services"][name], mount, build))
        if not needed:
            continue
        present = {source / file.path.relative_to(target) for file in read(target)}
        # A parent is present only if it is a link.
        if missing := [file for file in needed if present.isdisjoint((file, *file.parents))]:
            examples = ", ".join(os.path.relpath(file, draft.application.root) for file in missing[:3])
            cause = (
                f"the mount of {name} at {target} is dropped, but its image lacks "
                f"{counted(len(missing), 'file')} of it, including {examples:.300}"
            )
            remedy = f"Check COPY and .dockerignore. If the files are not needed, {_REMOVE_MOUNT}"
            yield sources.mount_finding("image-lacks-files", name, target, cause, remedy)


def unstored_data(draft: Draft, names: Iterable[str]) -> Iterator[Finding]:
    """Report the data in these services' dropped mounts that has no volume. This needs no image."""
    sources = Sources(draft.application)
    mounts = ((name, mount) for name in names for mount in _dropped_binds(draft, sources, name))
    for name, mount in mounts:
        for path in data_directories(draft.model["services"][name], mount):
            cause = (
                f"{path} looks like data, but {name} has no volume there, so each release deletes its files"
            )
            remedy = f"In {OVERLAY_FILE}, mount a named volume there. If it has no data, {_REMOVE_MOUNT}"
            yield sources.mount_finding("data-in-container", name, mount["target"], cause, remedy)


def local_dotenvs(draft: Draft, build: Model) -> list[Path]:
    """Return this machine's `.env` files that can reach a build."""
    context = Path(unescaped(build.get("context", "")))
    is_ignored = ignore_rule(build)
    has_local_secrets = bool(build.get("secrets")) and not draft.dotenv
    candidates = sorted({*draft.application.dotenv_files, context / ".env"})
    files = [file for file in candidates if file.is_file()]
    if build.get("additional_contexts") or has_local_secrets:
        return files
    return [file for file in files if file.is_relative_to(context) and not is_ignored(file)]


def copied_dotenv(draft: Draft, name: str, build: Model, read: ReadFiles) -> Iterator[Finding]:
    """Look for the file's content under any name, and for an edited copy under its own."""
    contents = {file: read_limited(file) for file in local_dotenvs(draft, build)}
    local = {file: text for file, text in contents.items() if _assignments(text)}
    if not local:
        return
    sizes = {len(text) for text in local.values()}
    unseen = set(local)
    for image_file in read("/"):
        is_named = image_file.path.name == ".env"
        if image_file.content is None or not (is_named or image_file.size in sizes):
            continue
        content = image_file.content.read(_LARGEST_DOTENV)
        for file, text in local.items():
            is_edited = is_named and _has_most_assignments(content, text)
            # The committed sample is often identical to the file that was copied from it.
            is_sample = not is_named and _has_content(file.with_name(image_file.path.name), text)
            if is_edited or (content == text and not is_sample):
                unseen.discard(file)
                yield from _dotenv_findings(draft, name, build, file, image_file.path)
    for file in sorted(unseen):
        if is_in_layer(build, file) and not is_published(draft, build, file):
            local_name = os.path.relpath(file, draft.application.root)
            cause = f"a layer of the image of {name} has {local_name}, although a later one removes it"
            yield dotenv_finding(draft, name, build, file, cause)


def hidden_files(draft: Draft, name: str, read: ReadFiles) -> tuple[str, list[Finding]]:
    """Return the value of LABEL_HIDDEN, and the findings. Docker fills a volume only from the first image."""
    sources = Sources(draft.application)
    findings = []
    digests = {}
    before = {}
    for entry in recorded_hidden(draft, name).split():
        key, _, digest = entry.partition(":")
        before[key] = digest
    for mount in draft.services[name].get("volumes", ()):
        if mount["type"] != "volume" or not mount.get("source"):
            continue
        volume = mount["source"]
        target = unescaped(mount["target"])
        real_files = (file for file in read(target) if file.path.name not in PLACEHOLDERS)
        files = sorted((str(file.path), _content_digest(file)) for file in real_files)
        key = _digest((volume, target))
        digests[key] = _digest(files)
        remedy = (
            f"Copy the files into each image that needs them, and list {target} in `x-quorate.drop_mounts`. "
            "To keep serving old assets, also set `quorate.assets`. "
            "If they are local data, add them to .dockerignore"
        )
        if files and key not in before:
            cause = f"volume {volume} will hide later changes to the image of {name} at {target}"
            findings.append(sources.mount_finding("other", name, target, cause))
        elif files and before[key] != digests[key]:
            cause = f"this release changes the files of {name} at {target}, but volume {volume} hides them"
            findings.append(sources.mount_finding("volume-hides-files", name, target, cause, remedy))
    return " ".join(f"{key}:{digest}" for key, digest in sorted(digests.items())), findings


def recorded_hidden(draft: Draft, name: str) -> str:
    return str((draft.running.get(name, {}).get("Labels") or {}).get(LABEL_HIDDEN, ""))


def _dropped_binds(draft: Draft, sources: Sources, name: str) -> Iterator[Model]:
    dropped = sources.dropped_mounts(name)
    repository = repository_of(draft.application.root)
    for mount in draft.model["services"][name].get("volumes", ()):
        is_own = mount["type"] == "bind" and Path(unescaped(mount["source"])).is_relative_to(repository)
        if is_own and unescaped(mount["target"]).rstrip("/") in dropped:
            yield mount


def is_published(draft: Draft, build: Model, file: Path) -> bool:
    """`!.env` in `.dockerignore` is the lasting choice to publish the file, until variables replace it."""
    return not draft.dotenv and is_kept_by_name(build, file)


def dotenv_finding(draft: Draft, name: str, build: Model, file: Path, cause: str) -> Finding:
    code = "image-overrides-variables" if draft.dotenv else "image-has-dotenv"
    remedy = _dotenv_remedy(draft, build, file)
    return Sources(draft.application).finding(code, ("services", name, "build"), cause, remedy)


def _dotenv_remedy(draft: Draft, build: Model, file: Path) -> str:
    def appending(line: str) -> str:
        ignore_file = os.path.relpath(ignore_file_of(build), draft.application.root)
        return f"printf '\\n%s\\n' {shlex.quote(line)} >> {shlex.quote(ignore_file)}"

    remedy = (
        f"Run `{appending(f'**/{file.name}')}`, remove any `COPY` that names the file, and pass its "
        "variables with `env_file` or `environment`"
    )
    if draft.dotenv:
        return remedy
    return f"{remedy}. To publish the file, run `{appending(keep_line(build, file))}`"


def _dotenv_findings(
    draft: Draft, name: str, build: Model, file: Path, path: PurePosixPath
) -> Iterator[Finding]:
    if is_published(draft, build, file):
        return
    local = os.path.relpath(file, draft.application.root)
    cause = f"the image of {name} contains this machine's {local} at {path}"
    if draft.dotenv:
        cause = f"{cause}, so the application may read those values instead of the stored ones"
    else:
        cause = f"{cause}, which anyone who can pull it can read"
    yield dotenv_finding(draft, name, build, file, cause)


def _assignments(content: bytes) -> set[bytes]:
    return {line for line in map(bytes.strip, content.splitlines()) if line and not line.startswith(b"#")}


def _has_most_assignments(content: bytes, original: bytes) -> bool:
    expected = _assignments(original)
    shared = _assignments(content) & expected
    return len(shared) > len(expected) / 2


def _has_content(file: Path, content: bytes) -> bool:
    return file.is_file() and file.stat().st_size == len(content) and read_limited(file) == content


def _content_digest(file: ImageFile) -> str:
    digest = hashlib.sha256()
    if file.content:
        while chunk := file.content.read(_CHUNK_BYTES):
            digest.update(chunk)
    return digest.hexdigest()


def _digest(value: object) -> str:
    return hashlib.sha256(ascii(value).encode()).hexdigest()[:12]
