"""Interrupts the roll of a simulated pool, and asserts its outcome."""

from contextlib import contextmanager

import pytest

from quorate.client.follow_request import RequestFailed

from .simulated_pool import NEW, ORIGINAL


@contextmanager
def raises_code(code, name=None):
    with pytest.raises(RequestFailed, match=name) as refusal:
        yield
    assert refusal.value.code == code


def assert_restored(world):
    assert (world.pool.desired, list(world.pool.members), world.table.record) == (4, ORIGINAL, None)
    assert set(world.swarm.available.values()) == {"active"}


def assert_rolled(world):
    assert (world.pool.desired, list(world.pool.members.values()), world.table.record) == (4, [NEW] * 4, None)
    assert not world.short()


def interrupt_roll(world, when):
    def press_ctrl_c():
        if when():
            world.on_step = lambda: None
            raise KeyboardInterrupt

    world.on_step = press_ctrl_c
    with pytest.raises(KeyboardInterrupt):
        world.roll()
