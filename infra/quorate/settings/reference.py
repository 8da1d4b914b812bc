"""Generate docs/reference/configuration.md and the `config` section of Pulumi.yaml (`make reference`)."""

from __future__ import annotations

import json
import re
import textwrap
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from pydantic import BaseModel

from quorate.resources import source_checkout
from quorate.settings.changes.deletions import CONSENT_KEYS
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.fields import SWITCH, Bound, Derived, model_within
from quorate.settings.schema.pools import Pool
from quorate.settings.validation.rules import RULES

REPOSITORY = source_checkout() or Path()
PAGE = REPOSITORY / "docs/reference/configuration.md"
PROJECT = REPOSITORY / "Pulumi.yaml"
SECTION = "\nconfig:\n"
PAGE_WIDTH = 125
PROJECT_WIDTH = 115
SWITCH_TYPE = "boolean or object"
ESCAPES = {"<": "&lt;", "*": r"\*", "|": r"\|"}

INTRODUCTION = """\
Set these keys in `Pulumi.<stack>.yaml` or with `pulumi config set quorate:KEY VALUE`. Valid values are in
italics. Invalid ones are reported, with the reason for the limit, before any resource is declared. See
`Pulumi.aws-example.yaml` for a complete example. `make reference` generates this page from the source.
"""


def page() -> str:
    """Return the text of docs/reference/configuration.md."""
    parts = [
        "# Configuration",
        _wrapped(INTRODUCTION),
        "## Stack keys",
        *_entries(Settings),
        "## Pool keys",
        "These keys apply to each entry in `workers`.",
        *_entries(Pool, "workers."),
        "## Validation rules",
        "\n".join(_wrapped(_escaped(f"- {rule.__doc__}")) for rule in RULES),
    ]
    return "\n\n".join(parts) + "\n"


def project(text: str) -> str:
    """Return the Pulumi.yaml in `text` with its last section, `config`, regenerated."""
    head = text[: text.index(SECTION)]
    # The CLI requires a declared key without a default, and passes a default as if the stack had set it.
    declared = (key for key in _keys(Settings) if "derived" not in key[1] and key[0] not in CONSENT_KEYS)
    return head + SECTION + "".join(_declaration(*key) for key in declared)


def _keys(model: type[BaseModel]) -> Iterator[tuple[str, Mapping[str, Any], Bound]]:
    """Yield each key with its JSON schema and constraint."""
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
        if SWITCH in field.metadata:
            found = found | {"type": SWITCH_TYPE, "default": False}
        if derived := next((item for item in field.metadata if isinstance(item, Derived)), None):
            found = found | {"derived": derived.default}
        yield name, found, next(item for item in field.metadata if isinstance(item, Bound))


def _entries(model: type[BaseModel], prefix: str = "") -> Iterator[str]:
    """Yield a table of the model's keys, followed by a section for each nested object."""
    rows = ["Key | Type, default | Description", "---|---|---"]
    sections = []
    for (name, schema, limit), field in zip(_keys(model), model.model_fields.values(), strict=True):
        key = f"`{name}`"
        inner = model_within(field.annotation)
        if inner is Pool:
            key = f"[{key}](#pool-keys)"
        elif inner and prefix and inner in _stack_objects():
            key = f"[{key}](#{_stack_objects()[inner].lower()})"
        elif inner:
            key = f"[{key}](#{(prefix + name).replace('.', '').lower()})"
            sections += [f"### {prefix}{name}", *_entries(inner, f"{prefix}{name}.")]
        default = f"`{json.dumps(schema['default'])}`" if "default" in schema else "no default"
        default = schema.get("derived", default)
        values = _escaped(_valid_values(limit))
        text = _escaped(schema["description"]) + (f"<br>*{values}*" if values else "")
        rows.append(f"{key} | {schema['type']}, {default} | {text}")
    yield "\n".join(rows)
    yield from sections


def _valid_values(limit: Bound) -> str:
    """Describe a constraint without repeating the type column or the table of a nested object."""
    accepts = re.sub(r" \{\w+(, \w+)+\}", "", limit.accepts.removeprefix("must be "))
    accepts = re.sub(r"^an integer (from )|^a list of (?=at most|\d|unique)", r"\1", accepts)
    return "" if accepts in ("true or false", "an object", "true, false or an object") else accepts


def _stack_objects() -> dict[type[BaseModel] | None, str]:
    """Return the stack key of each nested model, so that a model that pools share is described once."""
    return {model_within(field.annotation): str(field.alias) for field in Settings.model_fields.values()}


def _escaped(text: str) -> str:
    """Keep placeholders such as <stack> and wildcards from being read as markup, except in code spans."""
    return re.sub(r"(`[^`]*`)|[<*|]", lambda found: found[1] or ESCAPES[found[0]], text)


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


def _declaration(name: str, schema: Mapping[str, Any], limit: Bound) -> str:
    """Return a key's declaration for Pulumi.yaml, which the CLI uses for type checks."""
    text = f"{schema['description']} It {limit.accepts}."
    lines = [f"  {name}:"]
    if schema["type"] != SWITCH_TYPE:  # Pulumi has no union types.
        lines.append(f"    type: {schema['type']}")
    if schema["type"] == "array":
        items = schema["items"]
        lines += ["    items:", f"      type: {items.get('type', 'object')}"]
    lines += ["    description: >-", _wrapped(text, " " * 6, PROJECT_WIDTH)]
    if "default" in schema:
        # The CLI requires every key that has no default, and null does not count as one.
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
