"""Edit a current Compose file so that the Docker CLI, which knows only format 3, accepts it.

Rejected keys become extensions. The text is edited in place, because writing the YAML again could change how
Docker reads its values.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from yaml import MappingNode, ScalarNode

from quorate.deploy.read.compose_document import ComposeDocument, entries, items, label_keys, pairs, scalar
from quorate.deploy.stack_specs import LABEL_SOURCE
from quorate.errors import UsageError

HIDDEN_PREFIX = "x-quorate-"
HIDDEN_KEYS = frozenset({"attach", "develop", "platform", "pull_policy"})
"""Service keys that the Docker CLI rejects, and that are safe to ignore in a swarm."""
_WITHOUT_EXTENSIONS = re.compile(r"3\.[0-6]")
_Edit = tuple[int, int, str]
"""The start and end of the text to replace, and its replacement."""


def edited_texts(documents: Sequence[ComposeDocument]) -> list[str] | None:
    """Return the text of each file, or None if the Docker CLI can read the files themselves."""
    # An aliased node is visited once for each use.
    edits = [
        {*_hidden_keys(document), *_placeholder_files(document), *_quoted_modes(document)}
        for document in documents
    ]
    if not any(edits):
        return None
    texts = []
    for document, document_edits in zip(documents, edits, strict=True):
        if document.error:
            raise UsageError(f"{document.name:.200} is not valid YAML: {document.error:.300}")
        version = entries(document.root).get("version")
        if version is not None and _WITHOUT_EXTENSIONS.fullmatch(scalar(version)):
            document_edits.add((version.start_mark.index, version.end_mark.index, '"3.7"'))
        parts = []
        position = 0
        for start, end, replacement in sorted(document_edits):
            parts += [document.text[position:start], replacement]
            position = end
        texts.append("".join([*parts, document.text[position:]]))
    return texts


def _hidden_keys(document: ComposeDocument) -> Iterator[_Edit]:
    keys = [key for key, _ in pairs(document.root) if scalar(key) == "name"]
    for service in document.section("services").values():
        for key, value in pairs(service):
            has_conditions = scalar(key) == "depends_on" and isinstance(value, MappingNode)
            if has_conditions or scalar(key) in HIDDEN_KEYS:
                keys.append(key)
    for key in keys:
        yield key.start_mark.index, key.end_mark.index, f'"{HIDDEN_PREFIX}{key.value}"'


def _quoted_modes(document: ComposeDocument) -> Iterator[_Edit]:
    """The Docker CLI accepts a string only if it has a variable. `modes.py` corrects the result."""
    for service in document.section("services").values():
        for section in ("configs", "secrets"):
            for reference in items(entries(service).get(section)):
                mode = entries(reference).get("mode")
                if isinstance(mode, ScalarNode) and mode.style in {"'", '"'} and mode.value.isdecimal():
                    # An anchor may precede the opening quote, and its aliases get the same text as before.
                    end = mode.end_mark.index - 1
                    yield end, end, "${QUORATE_NOTHING:-}"


def _placeholder_files(document: ComposeDocument) -> Iterator[_Edit]:
    """Give the Docker CLI an empty file to read for each secret that comes from AWS."""
    for secret in document.section("secrets").values():
        has_content = any(key in entries(secret) for key in ("file", "external", "driver"))
        if LABEL_SOURCE in label_keys(secret) and not has_content:
            first_key, _ = secret.value[0]
            start = first_key.start_mark
            indent = " " * start.column
            separator = ", " if secret.flow_style else f"\n{indent}"
            yield start.index, start.index, f"file: /dev/null{separator}"
