"""How a surviving worker leaves the old swarm and joins the restored one."""

from unittest.mock import MagicMock, Mock

import pytest

from quorate.agent.kept_volumes import DIRECTORY, read_kept_volumes
from quorate.agent.restore import worker
from quorate.contract.restore import Phase, RestoreProgress
from quorate.swarm.docker.recovery_client import RecoveryEngine

ANONYMOUS = "5f" * 32


@pytest.mark.parametrize(("leaked", "steps"), [(True, ["mark", "restart", "join"]), (False, ["join"])])
def test_a_rejoining_worker_first_restarts_an_engine_that_kept_its_gossip_port(
    tmp_path, monkeypatch, leaked, steps
):
    context, calls = MagicMock(swarm=tmp_path), Mock()
    context.environment.rejoin_record = tmp_path / "rejoin.json"
    context.environment.rejoin_record.write_text('{"left": true}')
    context.items.progress.return_value = RestoreProgress("r", "a", "i-a", phase=Phase.REJOINING)
    context.engine.has_overlays.return_value, context.engine.join = False, calls.join
    monkeypatch.setattr(worker, "ForcedEngine", lambda _: calls)
    monkeypatch.setattr(worker, "listening", lambda addresses, _: leaked or ":7946" not in addresses[0])

    worker.WorkerRejoin(context).step()

    assert [name for name, *_ in calls.mock_calls] == steps


class Daemon:
    """Like Docker, it deletes a container's anonymous volumes on request, or when the node leaves."""

    def __init__(self):
        labels = {"com.docker.swarm.task.name": "db.1.x", "com.docker.swarm.service.name": "db"}
        mount = {"Type": "volume", "Name": ANONYMOUS, "Destination": "/data", "RW": True}
        self.running = {"c": {"Id": "c", "State": "running", "Labels": labels, "Mounts": [mount]}}
        self.volumes, self.left = {ANONYMOUS}, False

    def containers(self, **_):
        return list(self.running.values())

    def info(self):
        return {"Swarm": {"NodeID": "n"}}

    def stop(self, container, **_):
        self.running[container]["State"] = "exited"

    def remove_container(self, container, v=False, **_):
        mounts = self.running.pop(container)["Mounts"]
        self.volumes -= {mount["Name"] for mount in mounts if v}

    def leave(self, _timeout):
        self.left = True
        for container in list(self.running):
            self.remove_container(container, v=True)


def test_a_worker_keeps_and_records_its_anonymous_volumes_when_it_rejoins_a_restore(tmp_path, monkeypatch):
    daemon, context = Daemon(), MagicMock(swarm=tmp_path / "swarm", engine=RecoveryEngine("unix:///none"))
    monkeypatch.setattr(context.engine, "_client", lambda: daemon)
    monkeypatch.setattr(context.engine, "leave", daemon.leave)
    context.identity.instance = "i-w"
    context.environment.state, context.environment.rejoin_record = tmp_path, tmp_path / "rejoin.json"
    context.items.progress.return_value = RestoreProgress("r", "a", "i-a", Phase.STOPPING, workers=("i-w",))

    worker.WorkerRejoin(context).step()

    assert daemon.left
    assert daemon.volumes == {ANONYMOUS}
    assert read_kept_volumes(tmp_path / DIRECTORY, daemon.volumes) == ["db:/data"]
