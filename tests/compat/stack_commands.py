"""Continue a stack on the in-memory swarm with today's code, or with that of a release.

A release runs a copy of this file, so it may use only what each release's `memory_swarm` has.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from copy import deepcopy
from itertools import count
from pathlib import Path

import pytest

import quorate

from ..memory_swarm.cluster import service
from ..memory_swarm.repository import open_repository
from .released_code import extract_release


def run_commands(state, commands):
    """Return the swarm's next state, with what was running and what `history` listed after the commands.

    A command is `rollback`, with or without a number, or `deploy` or `crash` with a version.
    """
    with (
        tempfile.TemporaryDirectory() as folder,
        pytest.MonkeyPatch.context() as patch,
        open_repository(Path(folder, "shop"), patch) as shop,
    ):
        if state:
            _load(shop, state)
        shop.write({"web": service()})
        running = []
        for command in commands:
            _run(shop, *command.split())
            running += [task.removeprefix("web ") for task in shop.running()]
        return {
            "running": running,
            "history": shop.succeed("history").stdout.replace(" (current)", "").splitlines()[1:],
            "objects": shop.swarm.objects,
            "services": [found.spec for found in shop.swarm.services.values()],
            "now": shop.swarm.now,
            "index": next(shop.swarm.indexes),
        }


def released_commands(commit, folder):
    """Return the `run_commands` of a release."""
    extract_release(commit, folder, tree="")
    shutil.copy(__file__, folder / "tests/compat")

    def run(state, commands):
        result = subprocess.run(
            [sys.executable, "-m", "tests.compat.stack_commands"],
            input=json.dumps([state, commands]),
            cwd=folder,
            env={**os.environ, "PYTHONPATH": f"{folder}/infra:{folder}/lab"},
            capture_output=True,
            text=True,
            check=False,
        )
        assert result.returncode == 0, result.stderr
        return json.loads(result.stdout)

    return run


def _load(shop, state):
    shop.swarm.objects = deepcopy(state["objects"])
    shop.swarm.indexes = count(state["index"])
    shop.sleep(state["now"] - shop.swarm.now)
    for spec in state["services"]:
        assert shop.swarm.respond("POST", "/services/create", {}, spec)[0] == 200
    shop.sleep(60)


def _run(shop, verb, *arguments):
    if verb == "rollback":
        shop.succeed("rollback", *arguments)
        return
    (version,) = arguments
    Path("settings").write_text(version)
    web = service(version, "exit 3" if verb == "crash" else "sleep 99999", configs=["settings"])
    result = shop.release({"web": web}, configs={"settings": {"file": "settings"}})
    assert result.code == (verb == "crash"), result.output


if __name__ == "__main__":
    assert Path(quorate.__file__).is_relative_to(Path.cwd())
    print(json.dumps(run_commands(*json.load(sys.stdin))))
