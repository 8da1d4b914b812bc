"""The streaming decoder agrees with `json.loads`, and never returns a truncated list as complete."""

import json

import pytest

from quorate.swarm.docker.json_stream import iter_objects

TASKS = [{"ID": "a", "Env": ['x="},{"', "é😀"]}, {}, {"Spec": {"Mounts": [{}, {}]}}]


@pytest.mark.parametrize("indent", [None, 1])
@pytest.mark.parametrize("objects", [[], TASKS])
def test_decoding_a_json_stream_from_the_engine_does_not_depend_on_chunk_boundaries(objects, indent):
    body = json.dumps(objects, indent=indent, ensure_ascii=False).encode() + b"\n"
    for size in range(1, len(body) + 1):
        assert list(iter_objects(body[at : at + size] for at in range(0, len(body), size))) == objects


def test_a_truncated_or_invalid_json_array_from_the_engine_is_an_error():
    body = json.dumps(TASKS).encode()
    for broken in (*(body[:end] for end in range(len(body))), b"{}", b"[1]", b"[{},]", b"[{}{}]", b"[{}]x"):
        with pytest.raises(ValueError, match="invalid or truncated"):
            list(iter_objects([broken]))
