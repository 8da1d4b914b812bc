"""Keep a copy of Quorate and its locked dependencies in a project, for Pulumi and for the workflows."""

from __future__ import annotations

import hashlib
import os
import re
from contextlib import suppress
from importlib import metadata
from pathlib import Path
from urllib.parse import unquote

from quorate._version import __version__
from quorate.atomic_write import write_atomically
from quorate.errors import Failed
from quorate.project.github.wheel import WHEEL_NAME, build_wheel
from quorate.resources import resource_path, source_checkout
from quorate.yaml_limits import read_limited, read_text

_REQUIREMENTS = "requirements.txt"
_BEGIN = "# `quorate up` maintains this block. Add your own packages outside it, with their hashes.\n"
_END = "# End of Quorate's block.\n"
_BLOCK = re.compile(
    rf"{re.escape(_BEGIN)}\./(?P<wheel>quorate_swarm-(?P<version>[\w.]+)-[\w-]+\.whl) .*?{_END}", re.S
)
_ONLY_A_LOCAL_SOURCE = re.compile(
    r"(#.*\n|\n)*(?P<line>(?P<kind>-e|quorate-swarm @) (git\+)?file://(?P<path>\S+)\s*)"
)
"""Matches the file of a project that has no copy, as `init` wrote it."""


def vendored_files() -> dict[str, bytes]:
    """Return the wheel and the requirements by name. With one hash in the file, pip requires all."""
    wheel = build_wheel()
    # Before version 23.3, pip needs a pin for each combination of extras.
    lock = re.sub(r"^botocore(==(.*\\\n)*.*\n)", r"\g<0>botocore[crt]\1", _lock(), flags=re.M)
    text = f"{_BEGIN}./{WHEEL_NAME} --hash=sha256:{hashlib.sha256(wheel).hexdigest()}\n{lock}{_END}"
    return {WHEEL_NAME: wheel, _REQUIREMENTS: text.encode()}


def initial_files(project: Path, unlocked: str) -> dict[str, bytes]:
    """Return the files for `init`. An existing project keeps its own, which `quorate up` updates.

    `unlocked` is the requirements.txt that earlier versions wrote. Its first line identifies such a file.
    """
    heading = unlocked.splitlines()[:1]
    if has_copy_or_local_source(project) or _read(project).splitlines()[:1] == heading:
        return {_REQUIREMENTS: read_limited(project / _REQUIREMENTS)}
    return vendored_files()


def outdated_files(project: Path) -> dict[str, bytes]:
    """Return the files that would make the project install this Quorate. A later version stays."""
    text = _read(project)
    if (block := _BLOCK.search(text)) and not is_later(block["version"]):
        start, end = block.span()
    elif local := _local_source(text):
        start, end = local.span("line")
    else:
        return {}
    files = vendored_files()
    files[_REQUIREMENTS] = text[:start].encode() + files[_REQUIREMENTS] + text[end:].encode()
    return {
        name: content
        for name, content in files.items()
        if not (project / name).is_file() or (project / name).read_bytes() != content
    }


def vendored_version(project: Path) -> str:
    """Return the version of the project's copy, or "" if it has none."""
    block = _BLOCK.search(_read(project))
    return block["version"] if block else ""


def vendored_wheel(project: Path) -> bytes:
    """Return the project's copy, or nothing if it has no readable one."""
    if block := _BLOCK.search(_read(project)):
        with suppress(OSError):
            return (project / block["wheel"]).read_bytes()
    return b""


def local_source(project: Path) -> str:
    """Return the requirement that a copy would replace, or ""."""
    local = _local_source(_read(project))
    return local["line"].strip() if local else ""


def has_copy_or_local_source(project: Path) -> bool:
    return bool(vendored_version(project) or local_source(project))


def is_later(version: str, than: str = __version__) -> bool:
    return _numbers(version) > _numbers(than)


def update_files(project: Path, files: dict[str, bytes]) -> None:
    """Write the result of `outdated_files`, and remove the wheel that it supersedes."""
    former = _BLOCK.search(_read(project))
    try:
        for name, content in files.items():
            write_atomically(project / name, content, mode=None)
        if former and former["wheel"] != WHEEL_NAME:
            (project / former["wheel"]).unlink(missing_ok=True)
    except OSError as error:
        raise Failed(f"cannot write to {project}: {error.strerror}. Make it writable") from error


def dependency_warning() -> str:
    """Return a warning if this installation has other versions than the workflows get, or ""."""
    pins = set(re.findall(r"^([\w-]+)==(\S+)", _lock(), re.M))
    locked = {name for name, _ in pins} - {"pip"}
    installed = {
        (re.sub(r"[_.]", "-", str(entry.name).lower()), entry.version) for entry in metadata.distributions()
    }
    if differing := sorted(name for name, _ in installed - pins if name in locked):
        return (
            f"the workflows install the tested versions of {', '.join(differing)}, and this machine has "
            "others. To match them, install Quorate as `quorate docs aws` describes"
        )
    return ""


def _local_source(text: str) -> re.Match[str] | None:
    local = _ONLY_A_LOCAL_SOURCE.fullmatch(text)
    if local is None:
        return None
    path = Path(unquote(local["path"]))
    if local["kind"] == "-e" and path != source_checkout():
        return None
    wheel = re.fullmatch(r"quorate_swarm-([\w.]+)-.*\.whl", path.name)
    return None if wheel and is_later(wheel[1]) else local


def _lock() -> str:
    return resource_path("requirements/program.txt").read_text()


def _read(project: Path) -> str:
    file = project / _REQUIREMENTS
    if not os.path.isfile(file):  # noqa: PTH113 - never raises
        return ""
    return read_text(file).replace("\r\n", "\n")


def _numbers(version: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d{1,9}", version)]
