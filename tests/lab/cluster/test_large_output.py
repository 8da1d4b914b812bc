"""A large dump passes through `exec` on real engines."""

import hashlib

import pytest

from .conftest import Witness
from .operator_user import operator_of
from .stalled_reader import idle_service, read_with_stalls

pytestmark = [pytest.mark.part("stacks"), pytest.mark.timeout(900)]
ONE_NODE = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:managersSchedulable": "true",
    "quorate:workers": "[]",
}
SIZE = 200_000_000
DUMP = (
    "busybox mkfifo /copy; busybox sha256sum </copy >/checksum & "
    f"busybox head -c {SIZE} /dev/urandom | busybox tee /copy; wait"
)


def test_a_200_mb_dump_has_the_right_checksum_although_its_reader_stalls(empty):
    empty.up(ONE_NODE)
    policy = empty.deploy(ONE_NODE)["operatorPolicy"]

    with operator_of(Witness(empty), policy) as operator, idle_service(operator):
        dump = read_with_stalls(operator, DUMP, 1, SIZE - 3_000_000)
        checksum = read_with_stalls(operator, "cat /checksum").split()[0].decode()

    assert (len(dump), hashlib.sha256(dump).hexdigest()) == (SIZE, checksum)
