"""`quorate up` refuses a first release before it creates anything, and never refuses kept data."""

import json
from pathlib import Path
from unittest.mock import Mock

import boto3
import pytest
import yaml

from quorate.cli.lifecycle import up
from quorate.cli.main import run
from quorate.client.data_records.store import RecordStore
from quorate.errors import Failed, UsageError
from quorate.project.lifecycle import provision
from quorate.swarm.data.record import Data, DataRecord, Storage

from .account_resources import CLUSTER
from .test_first_build import application

__all__ = ["application"]

KNOWN_KEY = {"SECRET_KEY": "${SECRET_KEY:-changeme}"}


def configure(key, value):
    file = Path("Pulumi.trial.yaml")
    file.write_text(json.dumps({"config": yaml.safe_load(file.read_text())["config"] | {key: value}}))


def test_a_known_key_is_refused_before_anything_is_created(application, operator):
    application(environment=KNOWN_KEY)
    before = operator.writes()

    with pytest.raises(Failed, match="--allow sample-secret") as refusal:
        up.run(["--yes", "--timeout=1"])

    assert (operator.writes(), operator.pulumi_calls()) == (before, [])
    assert "changeme" not in str(refusal.value)


def test_a_required_variable_is_reported_only_until_it_is_stored(application, operator, capsys):
    application(environment={"MODE": "${MODE:?}"})
    before = operator.writes()

    with pytest.raises(UsageError, match=r"required variable MODE.*variables set NAME"):
        up.run(["--yes", "--timeout=1"])
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])

    assert run(["variables", "set", "MODE=stored"]) == 0
    assert up.run(["--check"]) == 0
    assert "required variable" not in "".join(capsys.readouterr())


def test_data_that_down_has_kept_returns_with_its_key(application):
    application(environment=KNOWN_KEY)
    store = RecordStore(boto3.Session(region_name="us-east-1"), CLUSTER)
    store.write("shop", DataRecord((Data(Storage.SHARED, "shop_uploads"),)))

    assert up.run(["--check"]) == 0


def test_a_cluster_that_restores_a_backup_keeps_its_key(application):
    application(environment=KNOWN_KEY)
    configure("quorate:backup", {"restoreFrom": "old-backups"})

    assert up.run(["--check"]) == 0


def test_the_remedy_for_a_local_address_has_the_sites_url(application, monkeypatch):
    monkeypatch.setattr(provision, "check_aws", Mock())  # It requires a delegated domain.
    application(env_file=".env", deploy={"labels": {"quorate.port": "8000"}})
    Path(".env").write_text("APP_URL=http://localhost:8000\n")
    listener = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domains": ["*.example.com"]}
    configure("quorate:ingress", [listener])

    with pytest.raises(Failed, match=r"variables set APP_URL=https://shop\.example\.com`"):
        up.run(["--check"])


def test_a_copied_dotenv_needs_the_same_consent_as_in_the_release(application):
    application()
    Path("Dockerfile").write_text("FROM busybox\nCOPY .env .\n")
    Path(".env").write_text("MODE=laptop\n")
    assert run(["variables", "set", "MODE=stored"]) == 0

    with pytest.raises(Failed, match="pass --allow image-overrides-variables"):
        up.run(["--check"])
    assert up.run(["--check", "--allow=image-overrides-variables"]) == 0
