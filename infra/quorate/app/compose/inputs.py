"""Find the files that Docker Compose reads besides those on its command line."""

from __future__ import annotations

import os
from collections import ChainMap
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from yaml import Node

from quorate.deploy.read.compose_document import ComposeDocument, entries, items, read_document, scalar
from quorate.deploy.read.variables.interpolation import InvalidValue, compose_value
from quorate.deploy.read.variables.sources import check_env_file_size, dotenv_values


def with_imports(files: Sequence[Path]) -> list[ComposeDocument]:
    """Return the files, each after those that it includes or extends."""
    return [document for file in files for document in _with_imports(file, seen=set())]


def check_env_files(
    documents: Sequence[ComposeDocument],
    files: Sequence[Path],
    dotenv_files: Sequence[Path],
    shell: Mapping[str, str],
) -> None:
    """Raise UsageError for an oversized env file, which Compose would read until it runs out of memory."""
    variables = ChainMap(dict(shell), *(dotenv_values(file, shell) for file in reversed(dotenv_files)))
    for document in documents:
        # Only the paths of an included or extended file are relative to that file.
        directory = (files[0] if Path(document.name) in files else Path(document.name)).parent
        for path in dict.fromkeys(_env_files(document)):
            with suppress(InvalidValue):
                check_env_file_size(directory / os.path.expanduser(compose_value(path, variables)))  # noqa: PTH111


def _env_files(document: ComposeDocument) -> Iterator[str]:
    for owner in (*document.section("services").values(), *_includes(document)):
        for key in ("env_file", "label_file"):
            for entry in _listed(entries(owner).get(key)):
                yield scalar(entries(entry).get("path", entry))


def _with_imports(file: Path, seen: set[str]) -> Iterator[ComposeDocument]:
    if not os.path.isfile(file) or os.path.realpath(file) in seen:  # noqa: PTH113 - it never raises
        return
    seen.add(os.path.realpath(file))
    document = read_document(str(file))
    bases = (entries(service).get("extends") for service in document.section("services").values())
    nodes = [entries(base).get("file") for base in bases]
    for entry in _includes(document):
        nodes += _listed(entries(entry).get("path", entry))
    for path in filter(None, dict.fromkeys(map(scalar, nodes))):
        yield from _with_imports(file.parent / path, seen)
    yield document


def _includes(document: ComposeDocument) -> list[Node]:
    return items(entries(document.root).get("include"))


def _listed(node: Node | None) -> list[Node]:
    """Return the items of a list, or else the single value."""
    return [] if node is None else items(node) or [node]
