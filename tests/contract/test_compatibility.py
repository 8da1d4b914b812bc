"""Released plans and user data stay readable, and a reader rejects a document that requires a newer one.

Each `reader_N` directory holds documents written for reader version N. Never edit them.
"""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from quorate.contract import compatibility
from quorate.contract.compatibility import OLDER_IMAGE, READER, Document, added_key
from quorate.contract.plan import read_plan, write_plan
from quorate.contract.user_data import read_user_data
from quorate.errors import QuorateError

READERS = sorted(Path(__file__).parent.glob("reader_*"))


def read(path: Path, **changed: Any) -> Document:
    """Parse the document at `path` after overriding the given keys."""
    document = json.dumps(json.loads(path.read_text()) | changed)
    return read_plan(document) if path.stem == "plan" else read_user_data(document.encode())


documents = pytest.mark.parametrize(
    "path", [path for reader in READERS for path in sorted(reader.iterdir())], ids=lambda path: path.stem
)


def test_sample_documents_exist_for_every_version_of_the_document_format() -> None:
    assert [path.name for path in READERS] == [f"reader_{number}" for number in range(1, READER + 1)]


@documents
def test_a_sample_document_is_unchanged_after_parsing_and_serializing(path: Path) -> None:
    document = read(path)
    assert not document.ignored_keys and not document.warning
    assert json.dumps(document.to_json()) == path.read_text().strip()


@documents
def test_an_unknown_key_in_a_stored_document_is_ignored_with_a_warning(path: Path) -> None:
    document = read(path, log_driver="journald", answer=[42])
    assert document == read(path)
    assert document.warning == "ignored keys that this image does not support: 'answer', 'log_driver'"
    assert "log_driver" not in document.to_json()


@documents
def test_a_document_that_requires_a_newer_agent_is_rejected_with_upgrade_advice(path: Path) -> None:
    assert read(path, requires=READER) == read(path)
    for required in (READER + 1, "2", None):
        with pytest.raises(QuorateError) as refusal:
            read(path, requires=required)
        assert str(refusal.value).endswith(f"this image has version {READER}: {OLDER_IMAGE}")
        assert "\n" not in str(refusal.value)


@dataclass(frozen=True)
class Later(Document):
    """A document with two keys that were added after its first release."""

    cluster: str
    log_driver: str = added_key("local")
    autolock: bool = added_key(False, reader=READER + 1)


def test_a_new_plan_or_user_data_key_is_written_only_if_it_differs_from_its_default() -> None:
    assert Later("c").to_json() == {"schema": 1, "cluster": "c"}
    assert Later("c", "journald").to_json() == {"schema": 1, "cluster": "c", "log_driver": "journald"}


def test_older_agents_reject_a_document_that_sets_a_key_needing_a_newer_agent() -> None:
    written = Later("c", autolock=True).to_json()
    assert written == {"schema": 1, "requires": READER + 1, "cluster": "c", "autolock": True}
    assert OLDER_IMAGE in compatibility.older_than(written)


def test_the_plan_is_stored_as_one_dynamodb_string_attribute() -> None:
    path = READERS[0] / "plan.json"
    item = json.loads(write_plan(read_plan(path.read_text())))
    assert item == {"id": {"S": "plan"}, "document": {"S": path.read_text().strip()}}
