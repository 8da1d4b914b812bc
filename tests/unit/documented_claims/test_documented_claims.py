"""Each claim of the threat model and the lab fidelity page has a test, named in a YAML file here."""

import re
from functools import cache
from itertools import pairwise
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[3]

# A list in the threat model holds guarantees, unless it follows one of these lines.
UNTESTED_LISTS = ("## Threat model", "The attacker can still:", "These risks remain:")


def evidence(name):
    return yaml.safe_load(Path(__file__).with_name(f"{name}.yaml").read_text())


def paragraphs(page):
    return (ROOT / "docs" / page).read_text().split("\n\n")


@cache
def sources():
    return {path: path.read_text() for path in (ROOT / "tests").rglob("test_*.py")}


def exists(reference):
    """Return whether a steward scenario (`NAME.json`) or a test (`FILE::NAME`) exists."""
    if reference.endswith(".json"):
        return (ROOT / "tests/unit/agent/cases" / reference).exists()
    file, name = reference.split("::")
    return any(path.name == file and f"\ndef {name}(" in text for path, text in sources().items())


def test_every_guarantee_of_the_threat_model_has_evidence():
    page, openings = paragraphs("reference/security.md"), list(evidence("threat_model"))
    guarantees = [
        " ".join(item.split())
        for previous, paragraph in pairwise(page)
        if previous not in UNTESTED_LISTS
        for item in re.split(r"^- ", paragraph, flags=re.MULTILINE)[1:]
    ]
    assert [next(filter(text.startswith, openings), text) for text in guarantees] == openings


def test_every_behavior_that_the_lab_is_said_to_simulate_has_evidence():
    behaviors = [
        behavior
        for paragraph in paragraphs("maintainers/lab-fidelity.md")
        if paragraph.startswith("**Simulated:**")
        for behavior in " ".join(paragraph.split()[1:]).removesuffix(".").split("; ")
    ]
    assert behaviors == list(evidence("lab_fidelity"))


@pytest.mark.parametrize("name", ["threat_model", "lab_fidelity"])
def test_the_evidence_for_each_documented_claim_exists(name):
    claims = evidence(name)
    assert [claim for claim, references in claims.items() if not references] == []
    assert [
        reference for references in claims.values() for reference in references if not exists(reference)
    ] == []
