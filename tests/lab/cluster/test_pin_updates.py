"""On real engines, updates by other clients finish and leave a pinned service on the node with its data."""

import json
import time
from pathlib import Path

import pytest

from ..engine_api import ask
from ..waiting import eventually
from .pinned_shop import DB, PIN, running_shop

pytestmark = pytest.mark.part("data")


def test_a_pinned_service_keeps_its_data_through_start_first_and_failed_updates(tmp_path):
    with running_shop(tmp_path) as shop:
        site = shop.site
        shop.deploy(shop.file("1"))
        home = shop.write_rows()
        # Swarm prefers the node with fewer tasks, which is now the other one.
        busy = ["--detach", "--name=busy", "--replicas=3", f"--constraint={PIN}{home}", "--stop-signal=KILL"]
        site.docker(site.manager(), "service", "create", *busy, shop.image, "sleep", "1d")

        # The pin's limit of one task per node leaves no room for the overlap.
        old = shop.task()["ID"]
        site.docker(site.manager(), "service", "update", "-d", "--update-order=start-first", "--force", DB)
        eventually(lambda: shop.task()["ID"] != old)
        assert shop.rows() == "rows"

        # This version runs on an empty volume, but cannot open the existing data.
        path = Path(shop.file("2"))
        document = json.loads(path.read_text())
        db = document["services"]["db"]
        db["command"] = ["sh", "-c", "test -e /data/rows && sleep 2 && exit 1; exec sleep 100000"]
        db["deploy"]["update_config"] = {"failure_action": "rollback", "monitor": "10s"}
        path.write_text(json.dumps(document))
        shop.deploy_with_docker(str(path))

        def has_failed_twice():
            tasks = ask(site.manager(), "/tasks", service=[DB])
            return sum(task["Status"]["State"] == "failed" for task in tasks) >= 2

        eventually(has_failed_twice)
        versions = set()
        for _ in range(10):
            versions.add(ask(site.manager(), f"/services/{DB}")["Version"]["Index"])
            time.sleep(1)
        assert (len(versions), shop.pinned_to()) == (1, home)
