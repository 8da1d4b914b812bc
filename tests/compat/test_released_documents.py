"""The table items that each release wrote have the same meaning today."""

import json
from pathlib import Path
from pkgutil import resolve_name

import pytest

from .record_documents import FORMATS, as_json, coordination_items

RELEASES = {
    file.stem: json.loads(file.read_text()) for file in Path(__file__).with_name("documents").iterdir()
}
DOCUMENTS = [
    pytest.param(row, id=f"{release}-{row['reader'].partition(':')[2]}")
    for release, recording in sorted(RELEASES.items())
    for row in recording["documents"]
]


def released_fields(value, recorded):
    """Remove the fields that were added after the recording."""
    if isinstance(recorded, dict) and isinstance(value, dict):
        return {key: released_fields(value[key], recorded[key]) for key in recorded}
    if isinstance(recorded, list):
        return [released_fields(*pair) for pair in zip(value, recorded, strict=True)]
    return value


@pytest.mark.parametrize("row", DOCUMENTS)
def test_a_json_document_written_by_a_release_decodes_as_it_did_in_that_release(row):
    value = as_json(resolve_name(row["reader"])(row["document"]))
    assert released_fields(value, row["value"]) == row["value"]


@pytest.mark.parametrize("release", sorted(RELEASES))
def test_the_claim_and_the_epoch_are_written_as_in_every_release(release):
    assert coordination_items() == RELEASES[release]["items"]


def test_compatibility_fixtures_exist_for_every_release_and_document_format():
    assert RELEASES.keys() == {file.stem for file in Path(__file__).with_name("releases").iterdir()}
    assert {row["reader"] for row in RELEASES["0.2.0"]["documents"]} == FORMATS.keys()
