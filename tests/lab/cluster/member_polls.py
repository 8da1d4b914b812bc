"""Records a cluster's managers in the background while a test changes them."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from typing import NamedTuple

from .. import engine_api


@contextmanager
def polling(poll: Callable[[], None], pause: float) -> Iterator[None]:
    """Call `poll` every `pause` seconds until the block ends."""
    done = threading.Event()

    def repeat() -> None:
        while not done.wait(pause):
            poll()

    with ThreadPoolExecutor(1) as pool:
        future = pool.submit(repeat)
        try:
            yield
        finally:
            done.set()
            future.result()


class MembersPoll(NamedTuple):
    """The managers at one poll. `changing` counts nodes that are joining or leaving Raft."""

    members: int
    reachable: int
    changing: int

    @property
    def has_quorum(self) -> bool:
        return self.reachable > self.members // 2


@contextmanager
def members_seen(engine: str) -> Iterator[list[MembersPoll]]:
    """Poll the engine's list of managers until the block ends, and collect the results."""
    polls: list[MembersPoll] = []

    def poll() -> None:
        with suppress(OSError, AssertionError):  # during an election
            nodes = engine_api.ask(engine, "/nodes")
            members = [node["ManagerStatus"] for node in nodes if node.get("ManagerStatus")]
            reachable = sum(member["Reachability"] == "reachable" for member in members)
            changing = sum((n["Spec"]["Role"] == "manager") != bool(n.get("ManagerStatus")) for n in nodes)
            polls.append(MembersPoll(len(members), reachable, changing))

    with polling(poll, 0.05):
        yield polls
