"""Only a frozen engine is restarted, after the harmless remedy and with a backoff.

The dumps are excerpts from real engines: a frozen and a cut-off leader on 26.1, and engines whose log
output is not being read.
"""

import os
from itertools import count, cycle, pairwise
from pathlib import Path
from unittest.mock import Mock

import pytest

from quorate.agent.engine_process import EngineProcess
from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.watchdog import monitor
from quorate.agent.watchdog.monitor import EngineMonitor
from quorate.contract.reports import REPORT_SECONDS
from quorate.errors import Failed, Unknown

FROZEN, CUT_OFF, JOURNAL_20, JOURNAL_28 = (
    (Path(__file__).with_name("dumps") / name).read_text()
    for name in ("frozen.txt", "cut-off.txt", "stalled-journal-20.10.txt", "stalled-journal-28.5.txt")
)
SNAPSHOT_WRITER = """
goroutine 7 [syscall]:
syscall.Fsync(0x1f)
\tsyscall/zsyscall_linux_amd64.go:511 +0x25
github.com/moby/swarmkit/v2/manager/state/raft/storage.(*EncryptedRaftLogger).SaveSnapshot(0xc0)
\tgithub.com/moby/swarmkit/v2/manager/state/raft/storage/storage.go:216 +0x1a
"""
LOG_ALLOCATOR = """
goroutine 8 [syscall]:
go.etcd.io/etcd/server/v3/wal.(*filePipeline).alloc(0xc0)
\tgo.etcd.io/etcd/server/v3/wal/file_pipeline.go:81 +0x1a
"""
DIALER = next(text for text in CUT_OFF.split("\n\n") if "[IO wait]" in text)
HOUR = 3600


class Manager:
    """A manager's files and engine on a virtual clock. `steps` lists (time, action) of what was done."""

    def __init__(self, root, monkeypatch):
        self.environment = Environment(f"unix://{root}/docker.sock", "", root, root, root / "swarm/tls/crt")
        self.log = root / "swarm/raft/wal-v3-encrypted/0-0.wal"
        self.log.parent.mkdir(parents=True)
        self.now, self.steps, self.events, self._versions = 0.0, [], [], count(2)
        self.dump = Mock(return_value=FROZEN)
        self.write_log()
        self.start_engine()
        self.start_watchdog()
        monkeypatch.setattr(monitor, "dump_goroutines", self.dump)
        monkeypatch.setattr(monitor, "list_connections", lambda: ["connection"])
        monkeypatch.setattr(monitor, "close_connection", lambda _: self.steps.append((self.now, "close")))
        monkeypatch.setattr(EngineProcess, "stop", lambda _: self._stop())

    def write_log(self):
        self.log.touch()
        os.utime(self.log, (0, next(self._versions)))

    def start_engine(self):
        (self.environment.run / "docker.pid").write_text(str(next(self._versions)))

    def start_watchdog(self):
        journal = Journal("watchdog", quiet=True, on_event=self.events.append)
        self.monitor = EngineMonitor(self.environment, "i-1", journal, lambda: self.now)

    def _stop(self):
        self.steps.append((self.now, "restart"))
        self.start_engine()

    def run(self, seconds, each_poll=lambda: None):
        end = self.now + seconds
        while self.now < end:
            self.monitor.poll()
            each_poll()
            self.now += monitor.POLL_SECONDS

    def times(self, action):
        return [at for at, step in self.steps if step == action]

    def dumps(self):
        return sorted((self.environment.state / "watchdog").glob("*.txt"))


@pytest.fixture
def manager(tmp_path, monkeypatch):
    return Manager(tmp_path, monkeypatch)


@pytest.mark.parametrize(
    "dump",
    [
        pytest.param(FROZEN, id="on a lock"),
        pytest.param(FROZEN.replace("sync.Mutex.Lock", "semacquire"), id="as Go 1.19 names it"),
        pytest.param(FROZEN.replace("sync.Mutex.Lock", "chan send"), id="on a channel"),
        pytest.param(JOURNAL_20.replace("[syscall", "[chan send"), id="on Engine 20.10"),
        pytest.param(JOURNAL_28.replace("[syscall", "[chan send"), id="on Engine 28.5"),
        pytest.param(f"{FROZEN}\n{DIALER}", id="while a peer is being dialled"),
    ],
)
def test_the_watchdog_restarts_an_engine_whose_raft_loop_is_blocked(manager, dump):
    manager.dump.return_value = dump

    manager.run(120)

    assert manager.times("restart")


@pytest.mark.parametrize(
    "dump",
    [
        pytest.param(CUT_OFF, id="cut off"),
        pytest.param(FROZEN.replace("sync.Mutex.Lock", "syscall"), id="writing to a slow disk"),
        pytest.param(FROZEN.replace("sync.Mutex.Lock", "runnable"), id="waiting for a CPU"),
        pytest.param(FROZEN.replace("sync.Mutex.Lock", "sleep"), id="sleeping"),
        pytest.param(FROZEN + SNAPSHOT_WRITER, id="waiting for a snapshot on a slow disk"),
        pytest.param(FROZEN.replace("267 [select]", "267 [runnable]"), id="waiting for a starved goroutine"),
        pytest.param(FROZEN.replace("(*Node).Run(", "(*Node).Other("), id="no Raft loop"),
        pytest.param(JOURNAL_20, id="waiting for the journal on Engine 20.10"),
        pytest.param(JOURNAL_28, id="waiting for the journal on Engine 28.5"),
        pytest.param(JOURNAL_28.replace("[syscall", "[IO wait"), id="waiting for a non-blocking journal"),
        pytest.param(FROZEN + LOG_ALLOCATOR, id="waiting for a new log file"),
        pytest.param("", id="empty"),
        pytest.param("goroutine 1 [select]:\n\t\n\n<html>", id="malformed"),
    ],
)
def test_the_watchdog_does_not_touch_an_engine_that_is_not_frozen(manager, dump):
    manager.dump.return_value = dump

    manager.run(300)

    assert manager.dump.called
    assert (manager.steps, manager.events) == ([], [])


def test_the_watchdog_dumps_a_frozen_engine_closes_its_connections_then_restarts_it(manager):
    manager.run(120)

    assert manager.steps == [(90, "close"), (110, "restart")]
    assert [file.read_text() for file in manager.dumps()] == [FROZEN]
    assert [(event.action, event.reason, event.subject) for event in manager.events] == [
        ("disconnect", "engine-frozen", "i-1"),
        ("restart-engine", "engine-frozen", "i-1"),
    ]
    assert str(manager.dumps()[0]) in manager.events[0].message


def test_the_watchdog_does_not_restart_an_engine_that_closing_connections_unfreezes(manager):
    manager.dump.side_effect = lambda _: CUT_OFF if manager.steps else FROZEN

    manager.run(600)

    assert [step for _, step in manager.steps] == ["close"]


def test_the_watchdog_takes_no_goroutine_dump_while_the_raft_log_keeps_changing(manager):
    manager.run(600, lambda: manager.now % REPORT_SECONDS or manager.write_log())

    manager.dump.assert_not_called()


def test_the_watchdog_takes_no_goroutine_dump_on_a_node_without_a_raft_log(manager):
    manager.log.unlink()

    manager.run(300)

    manager.dump.assert_not_called()


@pytest.mark.parametrize(
    "other",
    [
        pytest.param(CUT_OFF, id="idle"),
        pytest.param(FROZEN.replace("raft.go:616", "raft.go:590"), id="blocked elsewhere"),
        pytest.param(FROZEN.replace("goroutine 269", "goroutine 900"), id="a new loop, as after recover"),
        pytest.param(Unknown("timed out"), id="no response"),
    ],
)
def test_one_different_goroutine_dump_resets_freeze_detection(manager, other):
    manager.dump.side_effect = cycle([FROZEN] * 4 + [other])

    manager.run(600)

    assert manager.steps == []


def test_disk_activity_in_some_goroutine_dumps_only_delays_the_watchdogs_restart(manager):
    manager.dump.side_effect = cycle([FROZEN, FROZEN + SNAPSHOT_WRITER])

    manager.run(200)

    assert manager.steps == [(110, "close"), (150, "restart")]


def test_goroutine_dumps_of_an_old_engine_process_never_get_the_new_one_restarted(manager):
    manager.run(105)
    manager.start_engine()

    manager.run(20)

    assert manager.times("restart") == []


@pytest.mark.slow
def test_engine_restarts_back_off_to_one_an_hour_even_if_the_watchdog_restarts(manager):
    manager.run(120)
    manager.start_watchdog()

    manager.dump.return_value = next(text for text in FROZEN.split("\n\n") if "goroutine 269" in text)
    manager.run(2.5 * HOUR)

    delays = [later - earlier for earlier, later in pairwise(manager.times("restart"))]
    assert delays == [300, 600, 1200, 2400, HOUR]


def test_the_watchdog_keeps_only_the_newest_goroutine_dumps(manager):
    (manager.environment.state / "watchdog").mkdir()
    for day in range(1, 9):
        (manager.environment.state / f"watchdog/goroutines-2020010{day}T000000Z.txt").touch()

    manager.run(100)

    assert [file.name[:19] for file in manager.dumps()[:-1]] == [
        f"goroutines-2020010{n}" for n in range(5, 9)
    ]


def test_the_watchdog_restarts_the_engine_despite_a_full_disk_or_a_failed_disconnect(manager, monkeypatch):
    monkeypatch.setattr(EngineMonitor, "_save", Mock(side_effect=OSError("No space left on device")))
    monkeypatch.setattr(monitor, "close_connection", Mock(side_effect=Failed("not permitted")))

    manager.run(120)

    assert manager.times("restart") == [110]
    assert "No space left" in manager.events[0].message
