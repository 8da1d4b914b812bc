"""The JSON documents that commands print. Each begins with `schema`, the version of their format."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

SCHEMA = 1


def json_document(fields: Mapping[str, object], **options: Any) -> str:
    """Return the document with these fields. `options` are those of `json.dumps`."""
    return json.dumps({"schema": SCHEMA, **fields}, **options)


def print_json(fields: Mapping[str, object]) -> None:
    """Print the document with these fields on one line."""
    print(json_document(fields), flush=True)
