"""Today's commands recognize the RDS database and the EFS files that each release gave an application."""

import json
import subprocess
import sys
from operator import attrgetter
from pathlib import Path

import pytest

from quorate import __version__
from quorate.client.data_records.store import RecordStore, decode, encode
from quorate.contract.peers import PREVIOUS_COMMIT

from .record_managed_data import SERVICES, provision
from .recorded_repository import recorded_repository
from .released_code import extract_release

RECORDINGS = sorted(Path(__file__).with_name("managed_data").iterdir())


@pytest.fixture(params=RECORDINGS, ids=attrgetter("stem"))
def shop(request, real_compose, tmp_path, monkeypatch):
    stored = json.loads(request.param.read_text())
    with recorded_repository(stored, tmp_path / "shop", monkeypatch) as shop:
        provision(shop, stored["items"])
        yield shop


def test_the_current_release_has_a_recording():
    assert __version__ in {file.stem for file in RECORDINGS}


def test_a_redeployment_replaces_no_task(shop):
    tasks = list(shop.swarm.history)

    shop.succeed("deploy")

    assert shop.swarm.history == tasks
    record = RecordStore(shop.table.session, shop.table.cluster).read("shop")
    assert [entry.storage for entry in record.in_use] == ["rds", "shared"]
    assert [period.instances for period in record.periods] == [{"shop_db": record.in_use[0].instance}]


def test_leaving_the_data_needs_consent_even_after_the_stack_is_removed(shop):
    shop.succeed("remove", "--yes")
    container = SERVICES | {"db": SERVICES["db"] | {"x-quorate": {}}}

    result = shop.release(container, volumes={"uploads": {"x-quorate": {"storage": "pinned"}}})

    assert result.code == 1
    assert "database-change" in result.output and "files-on-efs" in result.output


@pytest.mark.part("releases")
def test_the_previous_release_reads_the_record_and_writes_it_back_whole(shop, tmp_path):
    shop.succeed("deploy")
    record = RecordStore(shop.table.session, shop.table.cluster).read("shop")
    script = "from quorate.operations.data.store import decode, encode; print(encode(decode(input(), '')))"
    source = extract_release(PREVIOUS_COMMIT, tmp_path / "release")

    rewritten = subprocess.check_output(
        [sys.executable, "-c", script], input=encode(record), cwd=source, text=True
    )

    assert record.periods
    assert decode(rewritten, "") == record
