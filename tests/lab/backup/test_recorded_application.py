"""Today's code restores the application in each release's backup, and continues with its revisions."""

import json
import shutil
from operator import attrgetter
from pathlib import Path

import pytest

from quorate import __version__
from quorate.contract.backups import archive_key, manifest_key, read_manifest
from quorate.swarm.backup.archive import check_archive

from ...compat.released_fields import released_fields
from ..engine_api import ask
from ..waiting import eventually
from .record_application import URL, empty_site, provision, push_haproxy, registry_data

RECORDINGS = sorted(Path(__file__).with_name("applications").iterdir())
BUCKET = "recorded-backups"


@pytest.fixture(params=RECORDINGS, ids=attrgetter("name"))
def recording(request):
    return request.param


def upload(site, recording, parameters):
    """Put the backup in a bucket, and bring back what it does not contain: the parameters and the image."""
    manifest = read_manifest((recording / "manifest.json").read_bytes())
    s3 = site.aws("s3")
    s3.create_bucket(Bucket=BUCKET)
    s3.put_object(
        Bucket=BUCKET, Key=archive_key(manifest.id), Body=(recording / "archive.tar.gz").read_bytes()
    )
    s3.put_object(
        Bucket=BUCKET, Key=manifest_key(manifest.id), Body=(recording / "manifest.json").read_bytes()
    )
    for parameter in parameters:
        site.aws("ssm").put_parameter(**parameter)
    shutil.unpack_archive(recording / "registry.tar.gz", registry_data(site))


def live_tasks(site):
    """Return the tasks of the application and its ingress."""
    return {task["ID"] for task in ask(site.manager(), "/tasks", **{"desired-state": ["running"]})}


def test_the_current_release_has_a_recorded_backup():
    assert __version__ in {folder.name for folder in RECORDINGS}


def test_a_recorded_archive_matches_its_manifest(recording):
    manifest = read_manifest((recording / "manifest.json").read_bytes())
    check_archive(recording / "archive.tar.gz", manifest)
    assert "shop_web" in manifest.services


@pytest.mark.part("data")
def test_a_restored_application_is_listed_redeployed_unchanged_and_rolled_back(recording, tmp_path):
    application = json.loads((recording / "application.json").read_text())
    with empty_site(tmp_path) as (site, developer):
        upload(site, recording, application["parameters"])
        developer.write(application["files"])
        provision(site, backup={"restoreFrom": BUCKET})
        (engine,) = eventually(lambda: [host.docker_host for host in site.hosts("manager") if host.engine])
        push_haproxy(engine, application["haproxy"])

        assert site.restore("latest", "--from", BUCKET, "--yes")["held"] == []

        site.lab.wait_healthy()
        eventually(lambda: developer.get(URL) == "welcome third")
        history = json.loads(developer.quorate("history", "--json").stdout)
        assert released_fields(history, application["history"]) == application["history"]

        tasks = live_tasks(site)
        developer.quorate("deploy")
        assert live_tasks(site) == tasks

        developer.quorate("rollback")
        assert developer.get(URL) == "hello second"
