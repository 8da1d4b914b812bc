"""Every document that a program ever wrote stays readable, and no reader acts on one that is too new for it.

`reader_1` and its like hold documents as the program of that reader wrote them. They are never changed.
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
    """Read the document at `path` with these keys set in it."""
    document = json.dumps(json.loads(path.read_text()) | changed)
    return read_plan(document) if path.stem == "plan" else read_user_data(document.encode())


documents = pytest.mark.parametrize(
    "path", [path for reader in READERS for path in sorted(reader.iterdir())], ids=lambda path: path.stem
)


def test_documents_of_every_reader_are_here() -> None:
    assert [path.name for path in READERS] == [f"reader_{number}" for number in range(1, READER + 1)]


@documents
def test_a_document_that_was_ever_written_is_read_whole_and_written_again_the_same(path: Path) -> None:
    document = read(path)
    assert not document.ignored_keys and not document.warning
    assert json.dumps(document.to_json()) == path.read_text().strip()


@documents
def test_an_unknown_key_is_ignored_and_named(path: Path) -> None:
    document = read(path, log_driver="journald", answer=[42])
    assert document == read(path)
    assert document.warning == "ignored keys that this image does not support: 'answer', 'log_driver'"
    assert "log_driver" not in document.to_json()


@documents
def test_a_document_that_requires_a_newer_reader_is_refused_with_the_way_out(path: Path) -> None:
    assert read(path, requires=READER) == read(path)
    for required in (READER + 1, "2", None):
        with pytest.raises(QuorateError) as refusal:
            read(path, requires=required)
        assert str(refusal.value).endswith(f"this image has version {READER}: {OLDER_IMAGE}")
        assert "\n" not in str(refusal.value)


@dataclass(frozen=True)
class Later(Document):
    """A document that has got two keys since it was first written."""

    cluster: str
    log_driver: str = added_key("local")
    autolock: bool = added_key(False, reader=READER + 1)


def test_a_key_that_was_added_is_written_only_where_it_is_set() -> None:
    assert Later("c").to_json() == {"schema": 1, "cluster": "c"}
    assert Later("c", "journald").to_json() == {"schema": 1, "cluster": "c", "log_driver": "journald"}


def test_a_key_that_older_readers_must_not_ignore_keeps_them_from_acting() -> None:
    written = Later("c", autolock=True).to_json()
    assert written == {"schema": 1, "requires": READER + 1, "cluster": "c", "autolock": True}
    assert OLDER_IMAGE in compatibility.older_than(written)


def test_the_plan_is_one_text_in_the_table_item() -> None:
    path = READERS[0] / "plan.json"
    item = json.loads(write_plan(read_plan(path.read_text())))
    assert item == {"id": {"S": "plan"}, "document": {"S": path.read_text().strip()}}
