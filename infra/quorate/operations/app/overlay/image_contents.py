"""Follow a Dockerfile's instructions, to suggest what its image contains. `deploy` checks the image itself.

Whatever is not understood counts as absent, so that `deploy` reports a mount instead of dropping it.
"""

from __future__ import annotations

import glob
import os
import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path, PurePosixPath

from docker.utils.build import PatternMatcher

from quorate.errors import UsageError
from quorate.operations.app.compose_cli import Model
from quorate.operations.app.translate.sources import unescaped
from quorate.yaml_limits import read_limited

_HEREDOC = re.compile(
    r"""(?<!<)<<-?["']?([A-Za-z_]\w*+)(?!\))["']?.*?(^[ \t]*\1[ \t]*$|\Z)""", re.DOTALL | re.MULTILINE
)
_VARIABLE = re.compile(r"\$(?:(\w++)|\{(\w++)(?::?-([^{}]*+))?\})")
_LONGEST_VALUE = 4096


@dataclass
class _Stage:
    """`copies` pairs a path on this machine with its place in the image."""

    workdir: str = "/"
    variables: dict[str, str] = field(default_factory=dict)
    copies: tuple[tuple[Path, PurePosixPath], ...] = ()
    ports: tuple[str, ...] = ()
    volumes: tuple[str, ...] = ()


def image_contains(build: Model, source: Path, target: str) -> bool:
    """Return whether the image has the repository's `source` at `target`."""
    return PurePosixPath(target) in paths_in_image(build, source)


def paths_in_image(build: Model, source: Path) -> list[PurePosixPath]:
    """Return where the image has the repository's `source`."""
    context = Path(unescaped(build.get("context", "")))
    if not (source.is_relative_to(context) and os.path.lexists(source)) or ignore_rule(build)(source):
        return []
    copies = _final_stage(build).copies
    return [place / source.relative_to(origin) for origin, place in copies if source.is_relative_to(origin)]


def declarations(build: Model) -> tuple[list[int], list[str]]:
    """Return the TCP ports of EXPOSE, and the paths of VOLUME."""
    stage = _final_stage(build)
    ports = (re.fullmatch(r"([1-9][0-9]{0,4})(/tcp)?", port.lower()) for port in stage.ports)
    paths = (path for path in stage.volumes if path.startswith("/") and "$" not in path)
    return [int(port[1]) for port in ports if port], sorted(set(paths))


def dockerfile_of(build: Model) -> Path:
    """BuildKit also tries the lowercase name."""
    file = Path(unescaped(build.get("context", "")), unescaped(build.get("dockerfile", "Dockerfile")))
    return next(filter(os.path.isfile, (file, file.parent / file.name.lower())), file)


def dockerfile_text(build: Model) -> str:
    return unescaped(build.get("dockerfile_inline", "")) or _read(dockerfile_of(build))


def ignore_rule(build: Model) -> Callable[[Path], bool]:
    """Return a function that tells whether `.dockerignore` keeps a path out of the build's context."""
    context = Path(unescaped(build.get("context", "")))
    own = Path(f"{dockerfile_of(build)}.dockerignore")
    lines = _read(own if os.path.lexists(own) else context / ".dockerignore").splitlines()
    matcher = PatternMatcher([line.strip() for line in lines if line.strip() and not line.startswith("#")])

    def is_ignored(path: Path) -> bool:
        with suppress(ValueError, re.error):  # The path is outside the context, or a pattern is invalid.
            relative = path.relative_to(context)
            # The matcher's own method does not try ** on every parent.
            paths = [str(part) for part in (relative, *relative.parents) if part.name]
            for pattern in reversed(matcher.patterns):
                if any(map(pattern.match, paths)):
                    return not pattern.exclusion
        return False

    return is_ignored


def _read(file: Path) -> str:
    with suppress(OSError, UsageError):  # BuildKit reports an unreadable or oversized file.
        return (
            read_limited(file).decode("utf-8-sig", "replace").replace("\r\n", "\n") if file.is_file() else ""
        )
    return ""


def _expand(line: str, variables: Mapping[str, str]) -> str:
    def value(found: re.Match[str]) -> str:
        return (variables.get(found[1] or found[2]) or found[3] or found[0])[:_LONGEST_VALUE]

    return _VARIABLE.sub(value, line[:_LONGEST_VALUE])


def _expand_wildcards(origins: list[str], context: Path) -> Iterator[str]:
    for origin in origins:
        # As in Docker, ** is not recursive, and * matches a leading dot.
        yield from glob.glob(origin.lstrip("/") or ".", root_dir=context, include_hidden=True)  # noqa: PTH207


def _final_stage(build: Model) -> _Stage:
    context = Path(unescaped(build.get("context", "")))
    text = dockerfile_text(build).replace("\r", "\n")
    stages = dict[str, _Stage]()
    stage = _Stage()
    global_arguments = stage.variables
    text = re.sub(r"\\[ \t]*\n\s*", " ", _HEREDOC.sub("", re.sub(r"(?m)^[ \t]*#.*\n", "", text)))
    for line in text.replace("\0", "").splitlines():
        words = re.sub(r"""["'\[\],]""", "", _expand(line, stage.variables).replace('","', " ")).split()
        flags = dict(word.partition("=")[::2] for word in words if word.startswith("--"))
        match [*map(str.upper, words[:1]), *(word for word in words[1:] if not word.startswith("--"))]:
            case ["FROM", base, *alias]:
                parent = stages.get(base.lower(), _Stage())
                stage = replace(parent, variables=dict(parent.variables))
                stages[alias[-1].lower() if alias else str(len(stages))] = stage
            case ["WORKDIR", directory]:
                stage.workdir = posixpath.join(stage.workdir, directory)
            case ["ENV", name, value] if "=" not in name:
                stage.variables[name] = value
            case ["ENV" | "ARG" as instruction, *assignments]:
                given = build.get("args", {}) if instruction == "ARG" else {}
                for name, _, value in (assignment.partition("=") for assignment in assignments):
                    stage.variables[name] = given.get(name) or value or global_arguments.get(name, "")
            case ["EXPOSE", *ports]:
                stage.ports += tuple(ports)
            case ["VOLUME", *paths]:
                stage.volumes += tuple(paths)
            case ["COPY" | "ADD", *origins, destination] if "--parents" not in flags:
                other = stages.get(flags["--from"].lower(), _Stage()) if "--from" in flags else None
                available = other.copies if other else ((context, PurePosixPath("/")),)
                for origin in origins if other else _expand_wildcards(origins, context):
                    _copy(stage, available, PurePosixPath("/", origin), destination)
    return stages.get(build.get("target", "").lower(), stage)


def _copy(
    stage: _Stage, available: tuple[tuple[Path, PurePosixPath], ...], origin: PurePosixPath, destination: str
) -> None:
    place = PurePosixPath(posixpath.normpath(posixpath.join(stage.workdir, destination)))
    for local, path in available:
        if path.is_relative_to(origin):
            stage.copies += ((local, place / path.relative_to(origin)),)
        elif origin.is_relative_to(path):
            part = local / origin.relative_to(path)
            into = destination.endswith(("/", ".")) and os.path.isfile(part)  # noqa: PTH113
            stage.copies += ((part, place / part.name if into else place),)
