"""An import through S3 is killed at each step, and repeated."""

import pytest

from quorate.swarm.state.deployments import LABEL_LOCK_OF

from .. import engine_api
from ..docker_cli import run_docker
from ..waiting import eventually
from .conftest import ONE_NODE

IMPORT = ("data", "import", "../export", "--yes")
LOADING = (
    "db +uploading",
    "db +uploaded",
    "already in S3",
    "db +loaded",
    "uploads +uploaded",
    "uploads +loaded",
)
SWITCHING = ("db +switched", "uploads +switched")
STARTING = r"web +\d of \d task"


@pytest.mark.part("data")
@pytest.mark.timeout(1200)
def test_a_repeated_import_keeps_the_writes_that_follow_its_switch(shop):
    shop.create(**ONE_NODE)
    shop.quorate("up", "--timeout=5m")
    exported = eventually(lambda: shop.upload("exported"))
    shop.quorate("data", "export", "../export")
    replaced = shop.upload("replaced")

    for step in LOADING:
        kill_at(shop, step)
        assert shop.download(replaced) == "replaced"
    for step in SWITCHING:
        kill_at(shop, step)
    kill_at(shop, STARTING)
    acknowledged = eventually(lambda: shop.upload("acknowledged"))
    repeat = shop.quorate(*IMPORT)

    assert "uploading" not in repeat.stdout + repeat.stderr
    assert [shop.download(exported), shop.download(acknowledged)] == ["exported", "acknowledged"]
    assert shop.sql("SELECT count(*) FROM files") == "2"
    assert not shop.objects_in_transfer()


def kill_at(shop, step):
    shop.kill_at(step, *IMPORT)
    # Waiting for the lock to expire would add 90 seconds to each step.
    for lock in engine_api.ask(shop.engine, "/configs", label=[LABEL_LOCK_OF]):
        run_docker(shop.engine, "config", "rm", lock["ID"])
