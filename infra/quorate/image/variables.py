"""Read and update Packer variable files.

A source of variables is either a folder with one file per concern, like images/packer/vars, or a project's
single file, which overrides those defaults. Only string literals, and lists and maps of them, are read here;
Packer evaluates everything else.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path

from quorate.atomic_write import write_atomically
from quorate.errors import Failed, UsageError
from quorate.resources import resource_path
from quorate.text_files import decode_text

CONCERNS = ("base", "engine", "region", "encryption", "access")
PROJECT_FILE = "image.pkrvars.hcl"
MAX_BYTES = 2**20
STRING = re.compile(r'"((?:[^"\\\n]|\\.)*)"')
TOKEN = re.compile(rf"{STRING.pattern}|(?:#|//)[^\n]*|/\*(?s:.*?)(?:\*/|\Z)|[\w-]+|[^ \t\r]")
ASSIGNMENT = re.compile(r"[A-Za-z_][\w-]* = .+", re.DOTALL)

Tokens = list[re.Match[str]]


def variable_files(source: Path | None) -> list[Path]:
    """Return the files to pass to Packer. Later files override earlier ones."""
    if source is None or source.is_dir():
        return [_file(concern, source) for concern in CONCERNS]
    return variable_files(None) + ([source] if source.exists() else [])


def read_variables(concern: str, folder: Path | None = None) -> dict[str, str]:
    """Return a concern's string variables from the source `folder`, including defaults."""
    return _strings(_layered(concern, folder))


def own_variables(concern: str, source: Path) -> dict[str, str]:
    """Return only the string variables that `source` itself sets."""
    return _strings(_load(concern, source)[1])


def own_names(source: Path) -> set[str]:
    """Return the names of all variables that `source` itself sets."""
    concerns = CONCERNS if source.is_dir() else CONCERNS[:1]
    return {name for concern in concerns for name in _load(concern, source)[1]}


def read_list(name: str, concern: str, folder: Path | None = None) -> list[str]:
    """Return the strings of a list variable."""
    return [token[1] for token in _layered(concern, folder).get(name, []) if token[1] is not None]


def read_map(name: str, concern: str, folder: Path | None = None) -> dict[str, str]:
    """Return the entries of a map variable whose values are strings."""
    tokens = _layered(concern, folder).get(name, [])
    entries = {}
    for key, separator, value in zip(tokens, tokens[1:], tokens[2:], strict=False):
        if separator[0] in ("=", ":") and value[1] is not None:
            entries[key[0].strip('"')] = value[1]
    return entries


def write_variables(concern: str, vars_folder: Path, values: Mapping[str, str]) -> None:
    """Set string variables atomically, preserving the rest of the file."""
    path = _file(concern, vars_folder).resolve()
    text, _ = _load(concern, vars_folder)
    newline = "\r\n" if "\r\n" in text else "\n"
    for name, value in values.items():
        if re.search(r'["\\]|[$%]\{', value) or not value.isprintable():
            raise Failed(f"invalid {name} {value!r:.60}: it cannot be written to {path.name} as a literal")
        if old := _parse(text, path).get(name):
            text = f'{text[: old[0].start()]}"{value}"{text[old[-1].end() :]}'
        else:
            separator = newline if text and not text.endswith("\n") else ""
            text += f'{separator}{name} = "{value}"{newline}'
    try:
        write_atomically(path, text, mode=None)
    except OSError as error:
        raise Failed(f"cannot write {path}: {error.strerror}. Choose another file with --vars") from error


def _file(concern: str, source: Path | None) -> Path:
    source = source or resource_path("images/packer/vars")
    return source / f"{concern}.pkrvars.hcl" if source.is_dir() else source


def _layered(concern: str, source: Path | None) -> dict[str, Tokens]:
    defaults = _load(concern, None)[1]
    own = _load(concern, source)[1]
    if invalid := (_strings(defaults).keys() & own.keys()) - _strings(own).keys():
        raise UsageError(f"{_file(concern, source)}: {min(invalid)} must be one string in double quotes")
    return defaults | own


def _strings(values: Mapping[str, Tokens]) -> dict[str, str]:
    return {name: first[1] for name, (first, *rest) in values.items() if first[1] is not None and not rest}


def _load(concern: str, source: Path | None) -> tuple[str, dict[str, Tokens]]:
    path = _file(concern, source)
    try:
        if path == source and not path.exists():
            return "", {}
        if path.stat().st_size > MAX_BYTES:
            raise UsageError(f"{path} is too large for a variable file: the limit is 1 MiB")
        text = decode_text(path.read_bytes(), path)
    except OSError as error:
        raise UsageError(f"cannot read {path}: {error.strerror}") from error
    return text, _parse(text, path)


def _parse(text: str, path: Path) -> dict[str, Tokens]:
    """Map each variable to the tokens of its value, which continues across lines inside brackets."""
    if re.search(r"\r(?!\n)", text):
        raise UsageError(f"{path} has CR line endings. Save it with LF or CRLF")
    statements: list[Tokens] = [[]]
    depth = 0
    for token in TOKEN.finditer(text):
        depth += (token[0] in ("[", "{", "(")) - (token[0] in ("]", "}", ")"))
        if token[0] == "\n" and depth == 0:
            statements.append([])
        elif not token[0].startswith(("#", "//", "/*")):
            statements[-1].append(token)
    values: dict[str, Tokens] = {}
    for statement in filter(None, statements):
        fields = [token[0] for token in statement]
        unclosed = '"' in fields or (depth != 0 and statement is statements[-1])
        if unclosed or fields[0] in values or not ASSIGNMENT.fullmatch(" ".join(fields)):
            line = text.count("\n", 0, statement[0].start()) + 1
            raise UsageError(f'{path}, line {line}: expected name = "value", once for each variable')
        values[fields[0]] = statement[2:]
    return values
