"""The pipe through which `volume import` streams a volume from one login to another."""

import os

from quorate.cluster.volumes.local_volume import _pipe, _Progress, describe_stream
from quorate.swarm.volume_copy import pack_command, tree_digest, unpack_command


def test_a_tree_that_exceeds_the_pipe_buffer_arrives_unchanged(tmp_path):
    source, target = tmp_path / "source", tmp_path / "target"
    for directory in (source, target):
        directory.mkdir()
    (source / "table").write_bytes(os.urandom(1 << 20))
    assert _pipe(pack_command(str(source)), unpack_command(str(target))) == ""
    assert tree_digest(target) == tree_digest(source)


def test_a_failed_receiver_ends_the_sender_and_is_reported():
    assert _pipe(["yes"], ["sh", "-c", "echo it does not fit >&2; exit 1"]).startswith("it does not fit")


def test_the_pipe_counts_the_bytes_that_it_has_sent():
    sent = []
    assert _pipe(["head", "-c", "300000", "/dev/zero"], ["wc", "-c"], sent.append) == ""
    assert len(sent) > 1 and sent[-1] == 300_000


def test_progress_is_reported_at_intervals_with_the_time_left_at_the_measured_rate():
    lines, clock = [], iter([0, 10, 60, 70, 120]).__next__
    progress = _Progress(lines.append, 1000 * 2**20, clock)
    for mebibytes in (10, 100, 110, 1001):
        progress(mebibytes * 2**20)
    assert lines == [
        "sent 100 of 1,000 MiB; about 9 minutes left",
        "sent 1,001 of 1,001 MiB; about 1 minute left",
    ]


def test_a_long_copy_is_estimated_in_hours():
    assert "about 9 hours" in describe_stream(20 * 2**30)
