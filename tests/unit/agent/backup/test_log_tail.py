"""A survivor commits the writes that it has stored, and nothing else."""

import pytest

from quorate.agent.backup import log_tail
from quorate.errors import Unknown
from quorate.swarm.backup.archive import SNAPSHOTS, WAL
from quorate.swarm.backup.wal import uncommitted_tail
from quorate.swarm.docker import manager_rpc
from quorate.swarm.docker.manager_rpc import bytes_field, integer_field, read_integer

from ...swarm.backup.samples import SEGMENT, entry, sample_state

MEMBER = 0xF625F4BD65CDF6C9


def record(kind, *values, rest=b""):
    fields = b"".join(integer_field(*field) for field in enumerate(values, 1)) + rest
    body = integer_field(1, kind) + integer_field(2, 2**31) + bytes_field(3, fields)
    return len(body).to_bytes(8, "little") + body


def state(term, commit):
    return record(3, term, MEMBER, commit)


def swarm_with(folder, *records):
    """Return a manager's state that has committed entry 6, followed by these records."""
    swarm, metadata = sample_state(folder), record(1, MEMBER, rest=bytes_field(2, b"n" * 25))
    (swarm / SEGMENT).write_bytes(b"".join((metadata, entry(2, 6), state(2, 6), *records)))
    return swarm


@pytest.mark.parametrize(
    ("records", "end"),
    [
        pytest.param([entry(2, 7), state(2, 7)], None, id="committed"),
        pytest.param([entry(2, 7), entry(2, 8)], 8, id="two writes"),
        pytest.param([entry(2, 7), record(2, 1, 2, 8), entry(2, 9)], 7, id="membership change"),
        pytest.param([entry(2, 7), entry(2, 8), entry(3, 7)], 7, id="truncated"),
        pytest.param([entry(2, 7), record(2, 1, 3, 7)], None, id="overwritten"),
        pytest.param([entry(2, 7), entry(2, 8)[:-5]], 7, id="incomplete"),
    ],
)
def test_the_tail_ends_at_the_last_write_that_is_safe_to_commit(tmp_path, records, end):
    tail = uncommitted_tail(swarm_with(tmp_path, *records) / WAL)
    assert (tail and tail.end) == end


def test_the_heartbeat_is_repeated_until_the_commit_index_is_on_disk(tmp_path, monkeypatch):
    swarm, sent = swarm_with(tmp_path, entry(2, 7)), []
    flushed = iter([state(3, 6), state(4, 7)])  # An election overtakes the first heartbeat.

    def call(address, root, method, message, as_node):
        sent.append([read_integer(message, 1, field) for field in (1, 2, 4, 8)])
        with (swarm / SEGMENT).open("ab") as segment:
            segment.write(next(flushed))
        return 0, b""

    monkeypatch.setattr(manager_rpc, "call", call)
    log_tail.commit_log_tail(swarm, "127.0.0.1")
    assert sent == [[8, MEMBER, 3, 7], [8, MEMBER, 4, 7]]


def test_an_ignored_heartbeat_is_an_error_unless_a_snapshot_replaced_the_entries(tmp_path, monkeypatch):
    swarm = swarm_with(tmp_path, entry(2, 7), entry(2, 8))
    monkeypatch.setattr(manager_rpc, "call", lambda *_, **__: (0, b""))
    monkeypatch.setattr(log_tail, "COMMIT_SECONDS", 0)
    with pytest.raises(Unknown, match="did not store"):
        log_tail.commit_log_tail(swarm, "127.0.0.1")
    (swarm / SNAPSHOTS / f"{3:016x}-{7:016x}.snap").touch()
    log_tail.commit_log_tail(swarm, "127.0.0.1")


def test_a_write_after_a_membership_change_is_reported_as_not_committed(tmp_path):
    with pytest.raises(Unknown, match="membership change"):
        log_tail.commit_log_tail(swarm_with(tmp_path, record(2, 1, 2, 7), entry(2, 8)), "127.0.0.1")
