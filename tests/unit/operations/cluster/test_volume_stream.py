"""The pipe through which `volume import` streams a volume from one login to another."""

import os

from quorate.operations.cluster.volumes.local_volume import _pipe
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
