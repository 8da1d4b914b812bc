"""Read the manual that ships with Quorate. A topic is a page, and is named after its file."""

from __future__ import annotations

import inspect
import pkgutil
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from itertools import pairwise
from pathlib import Path

import yaml

from quorate.resources import resource_path

_FENCED = r"^ *```(?s:.*?)^ *```$"
_HEADING = re.compile(rf"{_FENCED}|^(?P<level>#+) (?P<title>.+)", re.MULTILINE)
_MARKUP = re.compile(
    rf"{_FENCED}|`[^`]+`|(?P<comment>^ *<!--(?s:.*?)-->\n)|^::: (?P<object>\S+)(?:\n +.+)*"
    r"|!?\[(?P<label>[^\[\]]+)\]\((?P<target>[^)\s]+)\)",
    re.MULTILINE,
)


@dataclass(frozen=True)
class Topic:
    """A page. `part` is its heading in the list of topics, or empty if only links lead to it."""

    name: str
    part: str
    file: Path

    @property
    def title(self) -> str:
        return self.sections()[""].partition("\n")[0].removeprefix("# ")

    def sections(self) -> dict[str, str]:
        """Return the source of each section by its anchor. The empty anchor selects the whole page."""
        text = self.file.read_text(encoding="utf-8")
        headings = [match for match in _HEADING.finditer(text) if match["level"]]
        sections = {"": text[headings[0].start() :]}
        for index, heading in enumerate(headings, 1):
            ends = (later.start() for later in headings[index:] if later["level"] <= heading["level"])
            sections.setdefault(anchor(heading["title"]), text[heading.start() : next(ends, None)])
        return sections

    def markdown(self, section: str = "") -> str:
        """Return a section with its docstrings included, and with commands in place of links."""
        text = _MARKUP.sub(self._resolve, self.sections()[section]).strip()
        if re.search(r"(?<![\w/-])(docs/)?examples/", text):
            text += f"\n\nThe paths of examples are relative to `{root()}`."
        return text

    def _resolve(self, match: re.Match[str]) -> str:
        if match["object"]:
            return _describe_object(match["object"])
        if not match["target"] or "://" in match["target"]:
            return "" if match["comment"] else match[0]
        path, _, section = match["target"].partition("#")
        file = (self.file.parent / path).resolve() if path else self.file
        commands = (f"quorate docs {name} {section}" for name, to in topics().items() if to.file == file)
        return f"{match['label']} (`{next(commands, str(file)).strip()}`)"


def root() -> Path:
    """Return the directory that contains the manual and the examples."""
    return resource_path("docs").parent


def anchor(title: str) -> str:
    """Return the name of a heading in links."""
    return re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")


@cache
def topics() -> dict[str, Topic]:
    """Return the topics in reading order."""
    parts = dict(_pages(yaml.safe_load(resource_path("mkdocs.yml").read_bytes())["nav"]))
    found: dict[str, Topic] = {}
    for file in dict.fromkeys([*parts, *sorted(resource_path("docs").rglob("*.md"))]):
        found[file.stem] = Topic(file.stem, parts.get(file, ""), file)
    for file in sorted(resource_path("examples").rglob("README.md")):
        name = str(file.parent.relative_to(root()))
        found[name] = Topic(name, "Examples" if name in ("examples", "examples/app") else "", file)
    return found


def sections_named(name: str) -> list[tuple[Topic, str]]:
    """Return the sections with this anchor, on any page."""
    return [(topic, name) for topic in topics().values() if topic.part and name in topic.sections()]


def sections_with(words: str) -> list[tuple[Topic, str]]:
    """Return the topic and anchor of each section whose heading has all of these words."""
    wanted = set(words.replace(" ", "-").split("-"))
    sections = ((topic, name) for topic in topics().values() if topic.part for name in topic.sections())
    return [(topic, name) for topic, name in sections if name and wanted <= _words(name)]


def _words(name: str) -> set[str]:
    """Return the words of an anchor. Neighbors also count as one, so that "rollback" finds "Roll back"."""
    words = name.split("-")
    return {*words, *(first + second for first, second in pairwise(words))}


def _pages(entry: object, part: str = "") -> Iterator[tuple[Path, str]]:
    if isinstance(entry, dict):
        for heading, child in entry.items():
            yield from _pages(child, heading)
    elif isinstance(entry, list):
        for child in entry:
            yield from _pages(child, part)
    else:
        yield resource_path("docs") / str(entry), part


def _describe_object(name: str) -> str:
    try:
        value = pkgutil.resolve_name(name)
    except (ImportError, AttributeError):
        return f"### `{name}`\n\nInstall the `lab` extra to read this description."
    function = value.__init__ if inspect.isclass(value) else value
    signature = (
        f"{function.__name__}{inspect.signature(function)}\n\n" if inspect.isfunction(function) else ""
    )
    return f"### `{name}`\n\n```\n{signature}{inspect.getdoc(value)}\n```"
