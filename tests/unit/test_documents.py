"""Every command, flag, path and link in the documentation exists."""

from __future__ import annotations

import io
import re
import subprocess
from collections.abc import Iterator
from contextlib import redirect_stdout, suppress
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest

from quorate.errors import QuorateError

ROOT = Path(__file__).parents[2]
ROOMS_PAGES = (ROOT / "lab/README.md", ROOT / "ansible/README.md", *ROOT.glob("examples/**/README.md"))
PAGES = sorted([*ROOT.glob("*.md"), *ROOMS_PAGES, *(ROOT / "docs").glob("*.md")])

# Commands with verbs, and the module that each script starts.
SCRIPTS = {
    "cluster": "quorate.cli.cluster_command",
    "lab": "quorate_lab.cli.__main__",
    "quorum-layout": "quorate.cli.quorum_layout",
    "build-image": "quorate.cli.image",
}

# Flags of other programs that the pages speak of.
FOREIGN_FLAGS = {"--dispatcher-heartbeat", "--network"}


def relative(path: Path) -> str:
    return str(path.relative_to(ROOT))


# Commands, files and links of every page


def code(page: Path) -> list[str]:
    """Each piece of code of a page: spans, and lines of blocks."""
    fenced = r"^```\w*\n(.*?)^```"
    text = page.read_text()
    blocks = re.findall(fenced, text, re.DOTALL | re.MULTILINE)
    text = re.sub(fenced, "", text, flags=re.DOTALL | re.MULTILINE)
    indented = re.findall(r"^ {4,}(?![-*\d] )(.+)$", text, re.MULTILINE)
    spans = re.findall(r"`([^`]+)`", re.sub(r"\n *", " ", text))
    return "\n".join(blocks).splitlines() + indented + spans


@cache
def help_of(script: str, verb: str) -> str:
    """The usage of a verb, or of the script itself without one; nothing where there is no such verb."""
    run = import_module(SCRIPTS[script]).run
    output = io.StringIO()
    with redirect_stdout(output), suppress(SystemExit, QuorateError):
        run([verb, "--help"] if verb else ["--help"])
    return output.getvalue()


def test_a_script_starts_the_module_whose_help_is_read() -> None:
    for script, module in SCRIPTS.items():
        assert module.removesuffix(".__main__") in (ROOT / "scripts" / script).read_text()


def commands(page: Path) -> Iterator[tuple[str, str, list[str]]]:
    """Each call of a command of ours with verbs: the script, its verb, its flags."""
    for piece in code(page):
        for call in re.split(r"[;|)]| && |  +| # ", piece):
            found = re.search(
                r"(?:^|[\s/])(?:scripts/(lab|cluster|build-image)|(quorum-layout))((?: +\S+)*)", call
            )
            if found:
                words = found[3].split(" -- ")[0].split()
                verb = next((word for word in words if not word.startswith("-")), "")
                yield found[1] or found[2], verb, re.findall(r"--[a-z][\w-]*", " ".join(words))


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_the_commands_of_a_page_exist(page: Path) -> None:
    wrong = [
        " ".join([script, verb, *flags])
        for script, verb, flags in commands(page)
        if not (usage := help_of(script, verb)) or any(flag not in usage for flag in flags)
    ]
    targets = re.findall(r"^([a-z][\w-]*):", (ROOT / "Makefile").read_text(), re.MULTILINE)
    verbs = re.findall(r"^#   setup (\w+)", (ROOT / "scripts/setup").read_text(), re.MULTILINE)
    for piece in code(page):
        made = re.findall(r"(?:^|[$;&|(] *)make ([a-z][\w-]*)", piece)
        wrong += [f"make {target}" for target in made if target not in targets]
        wrong += [f"setup {verb}" for verb in re.findall(r"scripts/setup (\w+)", piece) if verb not in verbs]
    assert wrong == []


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_the_flags_of_a_page_exist(page: Path) -> None:
    """A flag that stands alone in the text belongs to one of our commands."""
    alone = {flag for piece in code(page) for flag in re.findall(r"^(--[a-z][\w-]*)", piece)} - FOREIGN_FLAGS
    if not alone:
        return
    known = "".join(help_of(script, verb) for script in SCRIPTS for verb in verbs_of(script))
    assert [flag for flag in sorted(alone) if flag not in known] == []


def verbs_of(script: str) -> list[str]:
    return sorted(set(re.findall(r"^ {2,4}([a-z][a-z-]+) {2,}\S", help_of(script, ""), re.MULTILINE)))


@cache
def repository() -> frozenset[str]:
    """Every file and folder that is, or is about to be, under version control."""
    command = ["git", "ls-files", "-co", "--exclude-standard"]
    listed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    files = [file for file in listed if (ROOT / file).exists()]
    return frozenset({*files, *(str(folder) for file in files for folder in Path(file).parents)} - {"."})


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_the_paths_of_a_page_exist(page: Path) -> None:
    paths = repository()
    tops = "|".join(re.escape(path) for path in paths if "/" not in path and (ROOT / path).is_dir())
    text = re.sub(r"\]\([^)]*\)|https?://\S+", "", page.read_text())
    named = [found.rstrip("./") for found in re.findall(rf"(?<![\w./:$~-])((?:{tops})/[\w./*-]+)", text)]
    wrong = [path for path in named if path not in paths and not ("*" in path and any(ROOT.glob(path)))]
    names = {Path(path).name for path in paths}
    wrong += [
        name for name in re.findall(r"`([\w-]+\.(?:py|md|sh|toml|yaml|yml|hcl))`", text) if name not in names
    ]
    assert wrong == []


@pytest.mark.parametrize("page", PAGES, ids=relative)
def test_the_links_of_a_page_lead_somewhere(page: Path) -> None:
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


# docs/operations.md


def test_a_test_carries_out_each_runbook() -> None:
    page = (ROOT / "docs/operations.md").read_text()
    tests = (ROOT / "tests/lab/outages/test_runbooks.py").read_text()
    runbooks = set(re.findall(r"^## (.+)", page, re.MULTILINE)) - {"Before you begin"}
    assert set(re.findall(r'commands\("(.+?)"\)', tests)) == runbooks
    assert set(re.findall(r"\| \[(.+?)\]\(#", page)) == runbooks
