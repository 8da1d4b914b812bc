"""Every command, flag, path and link in the documentation exists."""

from __future__ import annotations

import argparse
import os
import re
from collections.abc import Iterator
from fnmatch import fnmatch
from functools import cache
from pathlib import Path

import pytest
import yaml

from quorate.cli.main import parser
from quorate_transcripts import pages as transcripts

from .. import parts

ROOT = Path(__file__).parents[2]
READMES = (
    *(ROOT / folder / "README.md" for folder in ("lab", "ansible", "benchmarks")),
    *ROOT.glob("examples/**/README.md"),
)
PAGES = sorted([*ROOT.glob("*.md"), *READMES, *(ROOT / "docs").rglob("*.md")])

# Other names of `quorate` subcommands.
ALIASES = {
    "scripts/cluster": "cluster",
    "scripts/lab": "lab",
    "scripts/stack": "stack",
    "scripts/build-image": "image",
    "quorum-layout": "layout",
}

# Files that `quorate init` creates in the user's project.
PROJECT_FILES = {"Pulumi.prod.yaml", "image.pkrvars.hcl", "ingress.yaml"}

# Flags of other programs that the pages mention.
FOREIGN_FLAGS = {
    "--dispatcher-heartbeat",
    "--ec2-config",
    "--network",
    "--parallel",
    "--source-db-snapshot-identifier",
}


def relative(path: Path) -> str:
    return str(path.relative_to(ROOT))


def written_text(page: Path) -> str:
    """Return a page without the recorded output of its transcripts."""
    text = page.read_text()
    prompts = {
        name: "".join(re.findall(r"^\$ .*\n", body, re.MULTILINE)) for name, body in transcripts.blocks(text)
    }
    return transcripts.rewrite(text, prompts)


# Commands, files and links of every page


def code(page: Path) -> list[str]:
    """Each piece of code of a page: spans, and lines of blocks."""
    fenced = r"^ *```\w*\n(.*?)^ *```"
    text = written_text(page)
    blocks = re.findall(fenced, text, re.DOTALL | re.MULTILINE)
    text = re.sub(fenced, "", text, flags=re.DOTALL | re.MULTILINE)
    indented = re.findall(r"^ {4,}(?![-*\d] )(.+)$", text, re.MULTILINE)
    spans = re.findall(r"`([^`]+)`", re.sub(r"\n *", " ", text))
    return "\n".join(blocks).splitlines() + indented + spans


@cache
def command_tree() -> dict[tuple[str, ...], set[str]]:
    """Return the flags of each command, such as ("cluster", "drain")."""

    def walk(path, command):
        yield path, {flag for action in command._actions for flag in action.option_strings}
        for action in command._actions:
            if isinstance(action, argparse._SubParsersAction):
                for name, child in action.choices.items():
                    yield from walk((*path, name), child)

    return dict(walk((), parser()))


def commands(page: Path) -> Iterator[list[str]]:
    """Yield the arguments of each `quorate` call on a page."""
    for piece in code(page):
        line = re.sub(r"^quorate \w+: ", "", piece)  # An error message starts with the program's name.
        for call in re.split(r"[;|)]| && |  +| # ", line):
            if found := re.search(rf"(?:^|[\s/(])(quorate|{'|'.join(ALIASES)})((?: +\S+)+)", call):
                yield ALIASES.get(found[1], "").split() + found[2].split(" -- ")[0].split()


def exists(arguments: list[str]) -> bool:
    tree, path = command_tree(), ()
    for previous, argument in zip(["", *arguments], arguments, strict=False):
        if (*path, argument) in tree:
            path = (*path, argument)
        elif (
            re.match(r"[a-z]", argument)
            and previous[:1] != "-"
            and any(command[:-1] == path for command in tree)
        ):
            return False
    return set(re.findall(r"(?<!\w)--[a-z][\w-]*", " ".join(arguments))) <= tree[path]


def test_the_docs_check_detects_an_unknown_subcommand_or_flag() -> None:
    assert exists(["cluster", "--region", "eu-west-1", "drain", "node", "--check"])
    assert not exists(["cluster", "drian"])
    assert not exists(["cluster", "drain", "--surge"])


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_every_documented_command_exists(page: Path) -> None:
    wrong = [" ".join(arguments) for arguments in commands(page) if not exists(arguments)]
    targets = re.findall(r"^([a-z][\w-]*):", (ROOT / "Makefile").read_text(), re.MULTILINE)
    targets += [f"test-{job}" for job in parts.IMAGE_JOBS]
    setup_commands = re.findall(r"^#   setup (\w+)", (ROOT / "scripts/setup").read_text(), re.MULTILINE)
    for piece in code(page):
        made = re.findall(r"(?:^|[$;&|(] *)make ([a-z][\w-]*)", piece)
        wrong += [f"make {target}" for target in made if target not in targets]
        wrong += [
            f"setup {name}"
            for name in re.findall(r"scripts/setup (\w+)", piece)
            if name not in setup_commands
        ]
    assert wrong == []


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_every_documented_flag_exists(page: Path) -> None:
    """A flag that is mentioned on its own must belong to one of our commands."""
    alone = {flag for piece in code(page) for flag in re.findall(r"^(--[a-z][\w-]*)", piece)} - FOREIGN_FLAGS
    assert alone.difference(*command_tree().values()) == set()


@cache
def repository() -> frozenset[str]:
    """Return every file and folder that .gitignore does not exclude. This works without git."""
    ignored = [".git", *(line.strip("/") for line in (ROOT / ".gitignore").read_text().split())]
    found = set()
    for parent, folders, files in os.walk(ROOT):
        folders[:] = [name for name in folders if not any(fnmatch(name, pattern) for pattern in ignored)]
        found.update(relative(Path(parent, name)) for name in folders + files)
    return frozenset(found)


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_every_documented_file_path_exists(page: Path) -> None:
    paths = repository()
    tops = "|".join(re.escape(path) for path in paths if "/" not in path and (ROOT / path).is_dir())
    text = re.sub(r"\]\([^)]*\)|https?://\S+", "", written_text(page))
    named = [found.rstrip("./") for found in re.findall(rf"(?<![\w./:$~-])((?:{tops})/[\w./*-]+)", text)]
    wrong = [path for path in named if path not in paths and not ("*" in path and any(ROOT.glob(path)))]
    names = {path.rpartition("/")[2] for path in paths} | PROJECT_FILES
    wrong += [
        name for name in re.findall(r"`([\w-]+\.(?:py|md|sh|toml|yaml|yml|hcl))`", text) if name not in names
    ]
    assert wrong == []


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_every_relative_documentation_link_has_a_target(page: Path) -> None:
    wrong = []
    for link in re.findall(r"\]\(([^)\s]+)\)", page.read_text()):
        if re.match(r"[a-z]+:", link):
            continue
        file, _, anchor = link.partition("#")
        target = (page.parent / file) if file else page
        if not target.exists() or (anchor and anchor not in anchors(target)):
            wrong.append(link)
    assert wrong == []


def anchors(page: Path) -> set[str]:
    """The anchors that GitHub gives to a page's headings."""
    heads = re.findall(r"^#+ (.+)$", page.read_text(), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", head.lower()).replace(" ", "-") for head in heads}


def test_a_test_executes_each_runbook() -> None:
    # Transcripts on the other pages are executed when they are recorded.
    runbooks = {
        section.partition("\n")[0]
        for page in (ROOT / "docs/operations").glob("*.md")
        for section in page.read_text().removeprefix("# ").split("\n## ")
        if "```sh" in section or ("```console" in section and page.stem in {"maintenance", "troubleshooting"})
    }
    tests = "".join(path.read_text() for path in (ROOT / "tests/lab").rglob("test_*.py"))
    executed = set(re.findall(r'commands\("([^"]+)"\)', tests))
    runbooks.add("Enlarge the ingress network")  # It is on the page about networking.
    assert executed == runbooks - {"Check cluster health", "From an earlier version"}


def test_the_symptom_table_in_the_docs_lists_every_troubleshooting_section() -> None:
    text = (ROOT / "docs/operations/troubleshooting.md").read_text()
    assert re.findall(r"\| \[(.+?)\]\(#", text) == re.findall(r"^## (.+)", text, re.MULTILINE)


# Structure of the manual

NAVIGATION = yaml.safe_load((ROOT / "mkdocs.yml").read_text())["nav"]
PARTS = {title: pages for entry in NAVIGATION if isinstance(entry, dict) for title, pages in entry.items()}


def pages_of(entry) -> list[Path]:
    """Return the pages below an entry of the navigation."""
    if isinstance(entry, str):
        return [ROOT / "docs" / entry]
    children = entry.values() if isinstance(entry, dict) else entry
    return [page for child in children for page in pages_of(child)]


def test_the_navigation_lists_each_page_once() -> None:
    manual = [page for page in (ROOT / "docs").rglob("*.md") if page.parent.name != "maintainers"]
    assert sorted(pages_of(NAVIGATION)) == sorted(manual)


def test_no_two_pages_share_a_name_or_a_title() -> None:
    pages = pages_of(NAVIGATION)
    assert len({page.stem for page in pages}) == len(pages)
    assert len({page.read_text().partition("\n")[0] for page in pages}) == len(pages)


def test_deploying_an_application_needs_no_cluster_internals() -> None:
    pages = pages_of(["start/local.md", "start/aws.md", "concepts/application.md", PARTS["Applications"]])
    text = "".join(written_text(page) for page in pages)
    text = re.sub(r"\]\([^)]*\)|`stopped by Swarm`", "", text)  # Link targets, and a mark in the logs.
    assert re.findall(r"\b(?:swarm|raft|quorum|steward|pulumi up)\b", text, re.IGNORECASE) == []
