"""Tell the source in a mounted directory, which the image must have, from data, which needs a volume."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory

from quorate.app.compose.cli import Model
from quorate.app.init.image_contents import ignore_rule
from quorate.app.translate.mounted_files import CONFIGURATION_PATH, PLACEHOLDERS, repository_of
from quorate.app.translate.sources import escaped, unescaped
from quorate.client.programs import output_of
from quorate.deploy.read.compose_document import entries, items, read_document, scalar
from quorate.errors import Failed, UsageError
from quorate.text_files import searchable_text

_UPLOADS = r"attachments|media|mediafiles|storage|uploads?"
_DATA_NAME = re.compile(rf"{_UPLOADS}|avatars|data|files")
_IGNORED_DATA = re.compile(
    rf"^(?:\*\*)?/?"  # a .gitignore line, which may start with / or **/
    rf"((?:[\w-]+/)*(?:{_UPLOADS}|data))"  # the directory, such as public/uploads
    rf"/?\** *$",  # an optional /, /* or /**
    re.MULTILINE,
)
_DATABASE = re.compile(
    r"clickhouse|elastic|influx|maria|meili|minio|mongo|opensearch|pg|postg|rabbit|redis|sql|timescale|valkey"
)
_CONTENT = re.compile(
    r"README.*|index\.html|\..*"  # placeholders and hidden files
    r"|.*\.(avif|csv|docx?|gif|ico|jpe?g|json|mp[34]|pdf|png|svg|txt|web[mp]|xlsx?|zip)",
    re.IGNORECASE,
)
_DATA_PARENTS = frozenset({"data", "instance", "public", "static", "storage", "var"})
"""Directories that are searched for data even if they have no source."""
_COMPOSE_FILE_LEVELS = 3
_GENERATED = re.compile(r"_?build|assets|bin|dist|out|static(files)?")
_FILE_WITHOUT_SUFFIX = re.compile(r"\.env|.*(file|passwd|password|htaccess|crontab|key|token)|\.\w+rc|id_\w+")
_CODE = re.compile(r"[Dd]ockerfile$|\.(go|java|[jt]sx?|php|py|rb)$")
"""Git may also ignore code, such as a generated client or a checkout of another project."""
_NOT_NEEDED = re.compile(
    r"\.(?!htaccess$|well-known$).*"  # hidden files, except those for a web server
    r"|__(pycache|tests)__|node_modules|venv|vendor|tmp|logs?|tests?|spec"  # directories
    r"|.*\.(log|md|py[co]|sw[op]|test\.\w+|spec\.\w+)|.*~"  # such as a.pyc or a.test.js
    r"|.*[Dd]ockerfile.*|.*compose.*\.ya?ml"  # Docker's own files
)
"""Tools' files, dependencies, tests and documents, which an image often omits or creates for itself."""


def data_directories(service: Model, mount: Model) -> dict[str, Path]:
    """Return a bind mount's directories of data that have no mount of their own, by their target."""
    source = Path(unescaped(mount["source"]))
    if mount.get("read_only") or not os.path.isdir(source):  # noqa: PTH112 - it never raises
        return {}
    files = _source_files(source)
    with_source = _parents(file for file in files if not file.name.startswith("README"))
    if source not in with_source:
        return {mount["target"]: source} if _is_all_data(source, mount["target"]) else {}
    with_code = _parents(file for file in files if not _CONTENT.fullmatch(file.name))
    is_covered = _inner_mounts(service, mount)
    directories: dict[str, Path] = {}
    for path in sorted(set(_data_candidates(source, with_source)) - with_code):
        if not path.is_relative_to(source) or is_covered(path):
            continue
        if _is_inside(path, directories.values()) or _belongs_to_server(path):
            continue
        target = PurePosixPath(mount["target"], escaped(path.relative_to(source)))
        directories[str(target)] = path
    return directories


def is_new_directory(mount: Model) -> bool:
    """Return whether a bind mount is of an empty or absent directory, which the container is to fill."""
    source = Path(unescaped(mount["source"]))
    target = PurePosixPath(mount["target"])
    # The user has yet to create a file, a directory such as conf.d, or the output of a build.
    if target.suffix or _GENERATED.fullmatch(source.name):
        return False
    if not os.path.lexists(source):
        return not source.suffix and not _FILE_WITHOUT_SUFFIX.fullmatch(target.name)
    with suppress(OSError):
        return all(path.name in PLACEHOLDERS for path in source.iterdir())
    return False


def needed_files(service: Model, mount: Model, build: Model) -> Iterator[Path]:
    """Yield the files that the image must have if a bind mount is dropped."""
    source = Path(unescaped(mount["source"]))
    if os.path.isfile(source) and source.name != ".env":  # noqa: PTH113
        yield source
    data = data_directories(service, mount).values()
    is_covered = _inner_mounts(service, mount)
    # A mount of the whole context has much that .dockerignore omits on purpose.
    is_context = Path(unescaped(build.get("context", ""))).is_relative_to(source)
    is_ignored = ignore_rule(build)

    def is_needed(path: Path) -> bool:
        if _NOT_NEEDED.fullmatch(path.name) or _is_inside(path, data) or is_covered(path):
            return False
        return not (is_context and is_ignored(path))

    for directory, folders, names in os.walk(source):
        folders[:] = sorted(name for name in folders if is_needed(Path(directory, name)))
        files = (Path(directory, name) for name in sorted(names))
        yield from (file for file in files if os.path.isfile(file) and is_needed(file))  # noqa: PTH113


def _parents(files: Iterable[Path]) -> set[Path]:
    return {parent for file in files for parent in file.parents}


def _is_inside(path: Path, directories: Iterable[Path]) -> bool:
    return any(path.is_relative_to(directory) for directory in directories)


def _is_all_data(source: Path, target: str) -> bool:
    """Decide for a mounted directory in which Git knows no source."""
    has_code = any(_CODE.search(path.name) for path in source.glob("*"))
    if has_code or CONFIGURATION_PATH.search(target):
        return False
    if _DATA_NAME.fullmatch(source.name.lstrip(".")):
        return True
    return not _GENERATED.fullmatch(source.name) and not _NOT_NEEDED.fullmatch(source.name)


def _inner_mounts(service: Model, mount: Model) -> Callable[[Path], bool]:
    """Return a function that tells whether another mount hides a path of this one."""
    outer = PurePosixPath(unescaped(mount["target"]))
    targets = [other["target"] for other in service.get("volumes", ())]
    targets += [entry.partition(":")[0] for entry in service.get("tmpfs", ())]
    paths = (PurePosixPath(unescaped(target)) for target in targets)
    source = Path(unescaped(mount["source"]))
    inner = [source / path.relative_to(outer) for path in paths if outer in path.parents]
    return lambda path: _is_inside(path, inner)


def _data_candidates(source: Path, with_source: set[Path]) -> Iterator[Path]:
    repository = repository_of(source)
    for directory in source.parents:
        if directory.is_relative_to(repository):
            yield from _ignored_uploads(directory)
    for name, folders, _ in os.walk(source):
        directory = Path(name)
        yield from _ignored_uploads(directory)
        for folder in filter(_DATA_NAME.fullmatch, folders):
            path = directory / folder
            # Committed files, such as a default avatar, make it source only if new ones are not ignored.
            if (
                path not in with_source
                or path.name == "uploads"
                or "*" in searchable_text(path / ".gitignore").split()
            ):
                yield path
        needed = [folder for folder in folders if not _NOT_NEEDED.fullmatch(folder)]
        folders[:] = [
            folder for folder in needed if directory / folder in with_source or folder in _DATA_PARENTS
        ]


def _ignored_uploads(directory: Path) -> Iterator[Path]:
    """A fresh clone does not have the directory yet, but .gitignore names it."""
    for name in _IGNORED_DATA.findall(searchable_text(directory / ".gitignore")):
        if not any(map(_NOT_NEEDED.fullmatch, name.split("/"))):
            yield directory / name


def _belongs_to_server(path: Path) -> bool:
    """Return whether a database keeps its files there. The model no longer says so once it has a volume."""
    files = (
        file for directory in path.parents[:_COMPOSE_FILE_LEVELS] for file in directory.glob("*compose*.y*ml")
    )
    return any(directory.is_relative_to(path) for file in files for directory in _database_directories(file))


def _database_directories(file: Path) -> Iterator[Path]:
    with suppress(UsageError):
        for service in map(entries, read_document(str(file)).section("services").values()):
            if "build" in service or not _DATABASE.search(scalar(service.get("image"))):
                continue
            for mount in items(service.get("volumes")):
                text = scalar(entries(mount).get("source", mount))
                # Find ./data in `./data:/data` or `${DATA:-./data}:/data`.
                relative_path = re.search(r"\./[^:}]+", text)
                if relative_path and not text.endswith(":ro"):
                    yield file.parent / relative_path.group()


def _source_files(source: Path) -> list[Path]:
    """Return the files that are neither placeholders nor ignored by Git."""
    command = ["git", "-C", str(source), "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    try:
        with TemporaryDirectory(prefix="quorate-") as empty:
            environment = dict(os.environ)
            if not (repository_of(source) / ".git").exists():  # An unpacked archive has ignore files too.
                output_of(["git", "init", "--quiet", "--bare", empty])
                environment |= {"GIT_DIR": empty, "GIT_WORK_TREE": str(source)}
            files = [source / name for name in output_of(command, env=environment).split("\0") if name]
    except Failed:  # Git is not installed, or refuses the repository.
        files = [Path(directory, name) for directory, _, names in os.walk(source) for name in names]
    # Git lists a submodule or a link as one entry. A stand-in file marks it as a directory with source.
    return [
        file / "content" if os.path.isdir(file) else file  # noqa: PTH112
        for file in files
        if file.name not in PLACEHOLDERS
    ]
