"""The record tells a successor from unrelated data, and is read exactly or not at all."""

import pytest

from quorate.client.data_records.store import Unreadable, decode, encode
from quorate.swarm.data.consent import needs_consent, observed, released
from quorate.swarm.data.record import Data, DataRecord, Storage, User


def volume(name, image="(built)", path="/data", storage=Storage.PINNED, writes=True):
    return Data(storage, name, (User(name, image, path, writes),))


@pytest.mark.parametrize(
    ("old", "wanted", "is_refused"),
    [
        (volume("web"), [], False),
        (volume("web"), [volume("web"), volume("worker")], False),
        (volume("web"), [volume("app", path="/files")], True),
        (volume("cache", "redis"), [volume("store", "minio")], False),
        (volume("db", "mysql", "/var/lib/mysql"), [volume("sql", "mariadb", "/var/lib/mysql")], True),
        (volume("web", writes=False), [volume("app")], False),
        (volume("web"), [volume("web", storage=Storage.DURABLE)], False),
        (volume("web", storage=Storage.DURABLE), [volume("web")], True),
    ],
)
def test_only_a_plausible_successor_needs_consent(old, wanted, is_refused):
    record = released(DataRecord(()), [], [old])

    assert bool(needs_consent(record, [old], wanted)) == is_refused
    assert not needs_consent(released(record, [old], wanted), wanted, wanted)


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (["web:/a", "web:/b"], ["web:/a", "web:/b"]),
        (["web:/a", "web:/b"], ["app:/a", "app:/b"]),
        (["web:/a", "worker:/a"], ["web:/a", "worker:/a"]),
        (["web:/a", "worker:/b"], ["web:/c", "worker:/d"]),
    ],
)
def test_each_of_two_renamed_volumes_is_paired_with_its_own_successor(before, after):
    def volumes(prefix, mounts):
        for number, mount in enumerate(mounts):
            service, path = mount.split(":")
            yield Data(Storage.PINNED, f"{prefix}{number}", (User(service, "(built)", path),))

    old = tuple(volumes("old", before))

    departures = needs_consent(DataRecord(old), old, tuple(volumes("new", after)))

    assert {found.old.name: found.new.name for found in departures} == {"old0": "new0", "old1": "new1"}


def test_a_half_created_stack_has_not_left_its_volume():
    wanted = (volume("web"), volume("worker"))
    record = DataRecord(wanted[:1], pending=wanted)

    assert not needs_consent(record, wanted[1:], wanted)
    assert observed(record, wanted[1:]).in_use == wanted


@pytest.mark.parametrize("count", [1, 200])
def test_parameter_store_accepts_templates_and_many_volumes(count):
    record = DataRecord(tuple(volume(f"shop_{number}-{{{{.Task.Slot}}}}") for number in range(count)))

    text = encode(record)

    assert len(text) <= 4096 and "{{" not in text
    assert decode(text, "name") == record


@pytest.mark.parametrize(
    "text",
    [
        "[]",
        '{"data": []}',
        '{"schema": 2, "data": []}',
        '{"schema": 1, "zlib": "AAAA"}',
        '{"schema": 1, "data": [{"storage": "tape", "name": "a"}]}',
    ],
)
def test_a_damaged_or_later_record_is_unreadable(text):
    with pytest.raises(Unreadable, match="data record name"):
        decode(text, "name")
