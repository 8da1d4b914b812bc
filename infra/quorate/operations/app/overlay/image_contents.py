"""Follow a Dockerfile's COPY instructions, to tell whether a mount only repeats what the image contains.

Whatever is not understood counts as absent, so that `deploy` reports the mount instead of dropping it.
"""

from __future__ import annotations

import posixpath
import re
from dataclasses import dataclass, field, replace
from pathlib import Path, PurePosixPath
from string import Template

from docker.utils.build import PatternMatcher

from quorate.operations.app.compose_cli import Model
from quorate.operations.app.translate.sources import unescaped
from quorate.yaml_limits import read_limited

_HEREDOC = re.compile(r"""<<-?["']?(\w++)["']?.*?(^\s*\1$|\Z)""", re.DOTALL | re.MULTILINE)


@dataclass
class _Stage:
    """`copies` pairs a path on this machine with its place in the image."""

    workdir: str = "/"
    variables: dict[str, str] = field(default_factory=dict)
    copies: tuple[tuple[Path, PurePosixPath], ...] = ()


def image_contains(build: Model, source: Path, target: str) -> bool:
    """Return whether the image has the repository's `source` at `target`."""
    return PurePosixPath(target) in paths_in_image(build, source)


def paths_in_image(build: Model, source: Path) -> list[PurePosixPath]:
    """Return where the image has the repository's `source`."""
    context = Path(unescaped(build.get("context", "")))
    if not (source.is_relative_to(context) and source.exists()):
        return []
    dockerfile = context / unescaped(build.get("dockerfile", "Dockerfile"))
    ignored = (_read(Path(f"{dockerfile}.dockerignore")) or _read(context / ".dockerignore")).splitlines()
    patterns = [line.strip() for line in ignored if line.strip() and not line.startswith("#")]
    relative = str(source.relative_to(context))  # The matcher needs a string, although its stub says a path.
    if source != context and PatternMatcher(patterns).matches(relative):  # type: ignore[arg-type]
        return []
    stage = _final_stage(unescaped(build.get("dockerfile_inline", "")) or _read(dockerfile), build, context)
    return [
        place / source.relative_to(origin) for origin, place in stage.copies if source.is_relative_to(origin)
    ]


def _read(file: Path) -> str:
    text = read_limited(file).decode("utf-8-sig", "replace") if file.is_file() else ""
    return text.replace("\r\n", "\n")


def _final_stage(text: str, build: Model, context: Path) -> _Stage:
    stages, stage = dict[str, _Stage](), _Stage()
    text = re.sub(r"\\[ \t]*\n", " ", _HEREDOC.sub("", re.sub(r"(?m)^[ \t]*#.*\n", "", text)))
    for line in text.splitlines():
        words = re.sub(
            r'["\[\],]', "", Template(line).safe_substitute(stage.variables).replace('","', " ")
        ).split()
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
                    stage.variables[name] = given.get(name) or value or f"${name}"
            case ["COPY" | "ADD", *origins, destination] if not flags.keys() & {"--exclude", "--parents"}:
                place = PurePosixPath(posixpath.normpath(posixpath.join(stage.workdir, destination)))
                other = stages.get(flags["--from"].lower(), _Stage()) if "--from" in flags else None
                available = other.copies if other else ((context, PurePosixPath("/")),)
                for origin in (PurePosixPath("/", origin) for origin in origins):
                    for local, path in available:
                        if path.is_relative_to(origin):
                            stage.copies += ((local, place / path.relative_to(origin)),)
                        elif origin.is_relative_to(path):
                            part = local / origin.relative_to(path)
                            into = destination.endswith(("/", ".")) and part.is_file()
                            stage.copies += ((part, place / part.name if into else place),)
    return stages.get(build.get("target", "").lower(), stage)
