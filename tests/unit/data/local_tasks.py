"""Run the real stores behind the in-memory swarm, with the `rds` fixture's servers and local directories."""

import secrets
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

from quorate.data import tasks
from quorate.data.postgres import find
from quorate.deploy.stack_specs import container_of

from ...memory_swarm.local_shell import local_shell
from .volumes.local_nodes import local_volumes


def local_tasks(monkeypatch, rds, root):
    """Each volume is the directory in `root` with its name in the swarm, which the test creates."""

    def open_shell(task, _network, _keep_lock):
        container = container_of(task.plan.spec)
        folder = root / ".tasks" / secrets.token_hex(4)
        mounts = {}
        for path, content in rds.files(SimpleNamespace(container=container)).items():
            mounts[path] = Path(f"{folder}{path}")
            mounts[path].parent.mkdir(parents=True, exist_ok=True)
            mounts[path].write_bytes(content)
        variables = dict(variable.split("=", 1) for variable in container["Env"]) | rds._variables
        variables["PGHOST"] = rds._root / variables["PGHOST"].removesuffix(".test")
        return nullcontext(local_shell(variables, mounts))

    monkeypatch.setattr(tasks, "open_shell", open_shell)
    monkeypatch.setattr(find, "_allocated_bytes", lambda *_: 20 * 2**30)
    local_volumes(monkeypatch, root)
