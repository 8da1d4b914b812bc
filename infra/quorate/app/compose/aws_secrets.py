"""Let Docker Compose accept a secret whose value comes from AWS, although it names no file."""

from __future__ import annotations

import json
from collections.abc import Sequence

from yaml import Node

from quorate.deploy.read.compose_document import ComposeDocument, entries, label_keys
from quorate.deploy.stack_specs import LABEL_SOURCE

_CONTENT_KEYS = ("file", "environment", "external", "driver")


def secret_placeholders(documents: Sequence[ComposeDocument]) -> str:
    """Return a last Compose file that gives each such secret an empty file, or "" if there is none."""
    sourced = set()
    merged: dict[str, dict[str, Node]] = {}
    for document in documents:
        for name, node in document.section("secrets").items():
            if LABEL_SOURCE in label_keys(node):
                sourced.add(name)
            earlier = {} if node.tag == "!override" else merged.get(name, {})
            merged[name] = earlier | entries(node)
            if node.tag == "!reset":
                sourced.discard(name)
    secrets = {name: {"file": "/dev/null"} for name in sorted(sourced) if not _has_content(merged[name])}
    return json.dumps({"secrets": secrets}) if secrets else ""


def _has_content(definition: dict[str, Node]) -> bool:
    return any(definition[key].tag != "!reset" for key in _CONTENT_KEYS if key in definition)
