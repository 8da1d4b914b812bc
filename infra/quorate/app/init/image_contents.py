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

from quorate.app.compose.cli import Model
from quorate.app.translate.sources import unescaped
from quorate.text_files import searchable_text

_HEREDOC = re.compile(
    r"(?<!<)<<-?"  # << or <<-, but not <<<
    r"""["']?([A-Za-z_]\w*+)(?!\))["']?"""  # the delimiter, unless it ends a shift such as $((1<<n))
    r".*?"  # the content
    r"(^[ \t]*\1[ \t]*$|\Z)",  # the delimiter on its own line, or the end of the file
    re.DOTALL | re.MULTILINE,
)
_VARIABLE = re.compile(
    r"\$(?:(?P<bare>\w++)"  # $NAME
    r"|\{(?P<braced>\w++)"  # or ${NAME}
    r"(?::?-(?P<default>[^{}]*+))?\})"  # with an optional :-default or -default
)
_COMMENT = re.compile(r"^[ \t]*#.*\n", re.MULTILINE)
_CONTINUATION = re.compile(r"\\[ \t]*\n\s*")
_QUOTES_AND_BRACKETS = re.compile(r"""["'\[\],]""")
_LONGEST_VALUE = 4096


@dataclass
class _Stage:
    """A stage of a Dockerfile.

    `copies` pairs a path on this machine with its place in the image.
    """

    workdir: str = "/"
    variables: dict[str, str] = field(default_factory=dict)
    copies: tuple[tuple[Path, PurePosixPath], ...] = ()
    layers: tuple[Path, ...] = ()
    """The paths that the stage takes straight from the context. No later instruction removes them."""
    ports: tuple[str, ...] = ()
    volumes: tuple[str, ...] = ()


def image_contains(build: Model, source: Path, target: str) -> bool:
    """Return whether the image has the repository's `source` at `target`."""
    return PurePosixPath(target) in paths_in_image(build, source)


def paths_in_image(build: Model, source: Path) -> list[PurePosixPath]:
    """Return where the image has the repository's `source`."""
    context = Path(unescaped(build.get("context", "")))
    if not source.is_relative_to(context) or not os.path.lexists(source):
        return []
    is_ignored = ignore_rule(build)
    if is_ignored(source):
        return []
    copies = _final_stage(build).copies
    return [place / source.relative_to(origin) for origin, place in copies if source.is_relative_to(origin)]


def is_in_layer(build: Model, source: Path) -> bool:
    """Return whether a layer has the repository's `source`, even if a later one deletes it."""
    is_copied = any(map(source.is_relative_to, _final_stage(build).layers))
    return is_copied and not ignore_rule(build)(source)


def copied_paths(build: Model) -> list[tuple[Path, str]]:
    """Return each path of the repository that the Dockerfile copies, with its place in the image."""
    return [(source, str(place)) for source, place in _final_stage(build).copies]


def declarations(build: Model) -> tuple[list[int], list[str]]:
    """Return the TCP ports of EXPOSE, and the paths of VOLUME."""
    stage = _final_stage(build)
    # For example, 8080 or 8080/tcp.
    ports = (re.fullmatch(r"([1-9][0-9]{0,4})(/tcp)?", port.lower()) for port in stage.ports)
    paths = (path for path in stage.volumes if path.startswith("/") and "$" not in path)
    return [int(port[1]) for port in ports if port], sorted(set(paths))


def dockerfile_of(build: Model) -> Path:
    """BuildKit also tries the lowercase name."""
    file = Path(unescaped(build.get("context", "")), unescaped(build.get("dockerfile", "Dockerfile")))
    lowercase = file.parent / file.name.lower()
    existing = filter(os.path.isfile, (file, lowercase))
    return next(existing, file)


def dockerfile_text(build: Model) -> str:
    return unescaped(build.get("dockerfile_inline", "")) or searchable_text(dockerfile_of(build))


def ignore_file_of(build: Model) -> Path:
    own = Path(f"{dockerfile_of(build)}.dockerignore")
    return own if os.path.lexists(own) else Path(unescaped(build.get("context", "")), ".dockerignore")


def keep_line(build: Model, file: Path) -> str:
    """Return the line of `.dockerignore` that includes the file by name."""
    return f"!{os.path.relpath(file, Path(unescaped(build.get('context', ''))))}"


def is_kept_by_name(build: Model, file: Path) -> bool:
    return keep_line(build, file) in map(str.strip, searchable_text(ignore_file_of(build)).splitlines())


def ignore_rule(build: Model) -> Callable[[Path], bool]:
    """Return a function that tells whether `.dockerignore` keeps a path out of the build's context."""
    context = Path(unescaped(build.get("context", "")))
    lines = searchable_text(ignore_file_of(build)).splitlines()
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


def _expand(line: str, variables: Mapping[str, str]) -> str:
    def value(reference: re.Match[str]) -> str:
        name = reference["bare"] or reference["braced"]
        fallback = reference["default"] or reference.group()
        expanded = variables.get(name) or fallback
        return expanded[:_LONGEST_VALUE]

    return _VARIABLE.sub(value, line[:_LONGEST_VALUE])


def _expand_wildcards(origins: list[str], context: Path) -> Iterator[str]:
    for origin in origins:
        # As in Docker, ** is not recursive, and * matches a leading dot.
        yield from glob.glob(origin.lstrip("/") or ".", root_dir=context, include_hidden=True)  # noqa: PTH207


def _instruction_lines(build: Model) -> list[str]:
    text = dockerfile_text(build).replace("\r", "\n")
    text = _COMMENT.sub("", text)
    text = _HEREDOC.sub("", text)
    text = _CONTINUATION.sub(" ", text)
    return text.replace("\0", "").splitlines()


def _parse(line: str) -> tuple[list[str], dict[str, str]]:
    """Split an instruction in shell or JSON form into its uppercase keyword and arguments, and its flags."""
    words = _QUOTES_AND_BRACKETS.sub("", line.replace('","', " ")).split()
    if not words:
        return [], {}
    keyword, *rest = words
    arguments = [word for word in rest if not word.startswith("--")]
    flags = (word.partition("=") for word in rest if word.startswith("--"))
    return [keyword.upper(), *arguments], {name: value for name, _, value in flags}


def _final_stage(build: Model) -> _Stage:
    context = Path(unescaped(build.get("context", "")))
    stages = dict[str, _Stage]()
    stage = _Stage()
    global_arguments = stage.variables  # This first stage collects the ARGs before any FROM.
    for line in _instruction_lines(build):
        words, flags = _parse(_expand(line, stage.variables))
        match words:
            case ["FROM", base, *alias]:
                parent = stages.get(base.lower(), _Stage())
                stage = replace(parent, variables=dict(parent.variables))
                stage_name = alias[-1].lower() if alias else str(len(stages))
                stages[stage_name] = stage
            case ["WORKDIR", directory]:
                stage.workdir = posixpath.join(stage.workdir, directory)
            case ["ENV", name, value] if "=" not in name:
                stage.variables[name] = value
            case ["ENV" | "ARG" as instruction, *assignments]:
                given = build.get("args", {}) if instruction == "ARG" else {}
                for assignment in assignments:
                    name, _, value = assignment.partition("=")
                    stage.variables[name] = given.get(name) or value or global_arguments.get(name, "")
            case ["EXPOSE", *ports]:
                stage.ports += tuple(ports)
            case ["VOLUME", *paths]:
                stage.volumes += tuple(paths)
            case ["COPY" | "ADD", *origins, destination] if "--parents" not in flags:
                if "--from" in flags:
                    available = stages.get(flags["--from"].lower(), _Stage()).copies
                else:
                    available = ((context, PurePosixPath("/")),)
                    origins = list(_expand_wildcards(origins, context))
                    if "--exclude" not in flags:
                        stage.layers += tuple(context / origin.lstrip("/") for origin in origins)
                _copy(stage, available, origins, destination)
    return stages.get(build.get("target", "").lower(), stage)


def _copy(
    stage: _Stage, available: tuple[tuple[Path, PurePosixPath], ...], origins: list[str], destination: str
) -> None:
    """Apply a COPY instruction. `available` has the `copies` of the stage or context that it reads."""
    place = PurePosixPath(posixpath.normpath(posixpath.join(stage.workdir, destination)))
    is_directory = destination.endswith(("/", "."))
    copies = list(stage.copies)
    for name in origins:
        origin = PurePosixPath("/", name)
        for local, path in available:
            if path.is_relative_to(origin):
                copies.append((local, place / path.relative_to(origin)))
            elif origin.is_relative_to(path):
                part = local / origin.relative_to(path)
                if is_directory and os.path.isfile(part):  # noqa: PTH113
                    copies.append((part, place / part.name))
                else:
                    copies.append((part, place))
    stage.copies = tuple(copies)
