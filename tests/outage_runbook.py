"""The commands of the runbook for a zone outage, so that tests run them as written."""

import re
from pathlib import Path

RUNBOOK = Path(__file__).parents[1] / "docs/operations/backup.md"


def runbook_commands(**values):
    """Return the arguments of each `quorate cluster` command, with values for the placeholders."""
    section = RUNBOOK.read_text().partition("## Restore during a zone outage")[2]
    commands = re.findall(r"^ +quorate cluster ([^#\n]+?) *(?:#.*)?$", section, re.MULTILINE)
    return [re.sub(r"\b[A-Z_]{4,}\b", lambda word: values.get(word[0], word[0]), text) for text in commands]
