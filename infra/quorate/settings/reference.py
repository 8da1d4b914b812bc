"""Writes docs/configuration.md and the `config` section of Pulumi.yaml from the settings' own types.

make reference
"""

from __future__ import annotations

import json
import textwrap
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from pydantic import BaseModel

from quorate.resources import source_checkout
from quorate.settings.key_types import Bound, model_within
from quorate.settings.keys import Settings
from quorate.settings.pool_keys import Pool
from quorate.settings.rules import RULES

REPOSITORY = source_checkout() or Path()
PAGE = REPOSITORY / "docs/configuration.md"
PROJECT = REPOSITORY / "Pulumi.yaml"
SECTION = "\nconfig:\n"
PAGE_WIDTH, PROJECT_WIDTH = 125, 115

INTRODUCTION = """\
The keys of a stack, in `Pulumi.<stack>.yaml` or by `pulumi config set`. A value that cannot be used is
refused before any resource is declared, in one line with key, value, bound and reason.
[Pulumi.aws-example.yaml](../Pulumi.aws-example.yaml) is a whole stack to start from. `make reference` writes
this page from `infra/quorate/settings/keys.py`.
"""


def page() -> str:
    """Returns the text of docs/configuration.md."""
    parts = [
        "# Configuration",
        _wrapped(INTRODUCTION),
        "## Keys of a stack",
        *_entries(Settings),
        "## Keys of a pool",
        "Those of each object in `workers`.",
        *_entries(Pool),
        "## Rules between keys",
        "\n".join(_wrapped(f"- {rule.__doc__}") for rule in RULES),
    ]
    return "\n\n".join(parts) + "\n"


def project(text: str) -> str:
    """Returns `text`, a Pulumi.yaml, with its `config` section written anew; it is the last one."""
    head = text[: text.index(SECTION)]
    return head + SECTION + "".join(_declaration(*key) for key in _keys(Settings))


def _keys(model: type[BaseModel]) -> Iterator[tuple[str, Mapping[str, Any], Bound]]:
    """Yields each key with its JSON schema and its bound."""
    schema = model.model_json_schema()
    for field in model.model_fields.values():
        name = str(field.alias)
        found = schema["properties"][name]
        if "anyOf" in found:
            found = found["anyOf"][0] | found
        if "$ref" in found:
            found = schema["$defs"][found["$ref"].rpartition("/")[2]] | found
        if "$ref" in found.get("items", {}):
            found = found | {"items": schema["$defs"][found["items"]["$ref"].rpartition("/")[2]]}
        yield name, found, next(item for item in field.metadata if isinstance(item, Bound))


def _entries(model: type[BaseModel], prefix: str = "") -> Iterator[str]:
    """Yields the paragraphs about a model's keys, and after each those about the keys of its objects."""
    for (name, schema, bound), field in zip(_keys(model), model.model_fields.values(), strict=True):
        default = f"default `{json.dumps(schema['default'])}`" if "default" in schema else "no default"
        yield f"### {prefix}{name}"
        yield _wrapped(schema["description"])
        yield f"- {schema['type']}, {default}\n" + _wrapped(f"- {bound.accepts}; {bound.reason}")
        # Pools have a section of their own.
        if (inner := model_within(field.annotation)) and inner is not Pool:
            yield from _entries(inner, f"{prefix}{name}.")


def _wrapped(text: str, indent: str = "", width: int = PAGE_WIDTH) -> str:
    following = f"{indent}  " if text.startswith("- ") else indent
    return textwrap.fill(
        text,
        width,
        initial_indent=indent,
        subsequent_indent=following,
        break_long_words=False,
        break_on_hyphens=False,
    )


def _declaration(name: str, schema: Mapping[str, Any], bound: Bound) -> str:
    """Returns one key as Pulumi.yaml declares it; the CLI checks types and shows descriptions."""
    words = f"{schema['description']} It {bound.accepts}."
    lines = [f"  {name}:", f"    type: {schema['type']}"]
    if schema["type"] == "array":
        items = schema["items"]
        lines += ["    items:", f"      type: {items.get('type', 'object')}"]
    lines += ["    description: >-", _wrapped(words, " " * 6, PROJECT_WIDTH)]
    if "default" in schema:
        # The CLI demands a value for every key without a default, and null is none.
        lines.append(f"    default: {json.dumps({} if schema['default'] is None else schema['default'])}")
    return "\n".join(lines) + "\n"


def main() -> None:
    """Write both files. Outside a source checkout, exit without touching the user's Pulumi.yaml."""
    if source_checkout() is None:
        raise SystemExit("the reference can only be generated in a source checkout of Quorate")
    PAGE.write_text(page())
    PROJECT.write_text(project(PROJECT.read_text()))


if __name__ == "__main__":
    main()
