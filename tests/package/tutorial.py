"""Reads the commands of the tutorials in docs/start, so that the tests run what users copy."""

import shlex

from .installation import CHECKOUT


def commands(page, heading):
    """Return the command lines of one section, without their comments."""
    text = (CHECKOUT / f"docs/start/{page}.md").read_text()
    section = text.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    lines = [line for line in section.splitlines() if line.startswith("    ")]
    assert lines, f"{page}.md has no commands under {heading!r}"
    return [shlex.join(shlex.split(line, comments=True)) for line in lines]
