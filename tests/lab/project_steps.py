"""Steps for tests of a whole project: edit its files, kill a command, list tasks and lose a zone."""

import shlex
import subprocess
import time
from pathlib import Path

import yaml

from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.outside.steady_load import SteadyLoad

from . import engine_api
from .cluster.conftest import Witness
from .https.trust import trust_certificate
from .waiting import eventually

URL = "https://shop.example.com"


def merge(file, path, keys):
    section = document = yaml.safe_load(file.read_text())
    for name in path:
        section = section[name]
    section |= keys
    file.write_text(yaml.safe_dump(document))


def kill_when(shop, command, has_started):
    with subprocess.Popen(shlex.split(command), cwd=shop.root, env=shop.installation.environment) as process:
        try:
            eventually(lambda: process.poll() is not None or has_started(), 900)
            assert process.poll() is None
        finally:
            process.kill()


def tasks(lab, stack):
    return engine_api.ask(Witness(lab).manager(), "/tasks", label=[f"com.docker.stack.namespace={stack}"])


def lose_a_zone(shop, lab, scratch):
    """Requests may fail until health checks notice the outage, but the other zones never stop serving."""
    running = [task for task in tasks(lab, "shop") if task["Status"]["State"] == "running"]
    web = next(task for task in running if "/web" in task["Spec"]["ContainerSpec"]["Image"])
    zone = engine_api.ask(Witness(lab).manager(), f"/nodes/{web['NodeID']}")["Spec"]["Labels"]["quorate.zone"]
    trusted = Path(trust_certificate(lab, scratch)[1]).read_text()
    with SteadyLoad(OutsideClient(lab.names), f"{URL}/", 5, certificates=trusted) as load:
        shop.quorate(f"lab zone down {zone}")
        lost = time.time()
        for _ in range(6):
            served = load.tally().answers.total()
            time.sleep(15)
            assert load.tally().answers.total() > served
    print(load.tally())
    assert all(failure.sent_at < lost + 60 for failure in load.tally().failures), load.tally()
    shop.quorate(f"lab zone up {zone}")
