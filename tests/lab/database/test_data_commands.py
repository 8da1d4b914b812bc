"""The data commands keep a public application's rows and files, under only the exported operator policies."""

import gzip
import json
import re
import subprocess
import tarfile
import time
from datetime import UTC, datetime

import pytest

from quorate.swarm.state.deployments import LABEL_LOCK_OF

from .. import engine_api
from ..docker_cli import run_docker
from ..waiting import eventually
from .conftest import ONE_NODE
from .kinto import Kinto

STAGING = "--env=staging"
ROWS = "SELECT count(*), md5(string_agg(objects::text, '' ORDER BY id)) FROM objects"
STEPS = ("db +loaded", "attachments +loaded", "db +switched", "attachments +switched")


@pytest.mark.part("data")
@pytest.mark.timeout(3000)
def test_data_is_moved_imported_copied_and_restored_without_a_difference(shop):
    owner = Kinto(shop.lab, shop.root, shop.environment)
    deploy_in_one_zone(owner)
    operator = operator_of(owner)

    move_to_rds_and_efs(owner, operator)
    import_from_an_old_server(owner, operator)
    copy_to_staging(owner, operator)
    restore_after_a_destructive_migration(owner, operator)


def deploy_in_one_zone(owner):
    owner.install()
    owner.create("--database=container", databases={"db": {"version": 15}}, **ONE_NODE)
    with owner.editing("compose.quorate.yaml") as overlay:
        overlay["services"]["web"]["deploy"]["replicas"] = 1
        del overlay["volumes"]["attachments"]
        overlay["volumes"]["zonal"] = {"x-quorate": {"storage": "durable"}}
    with owner.editing("compose.yaml") as compose:
        compose["volumes"] = {"zonal": {}}
        compose["services"]["web"] |= {"volumes": ["zonal:/attachments"], "stop_grace_period": "2s"}
        helper = {"image": "python:3.11-slim", "stop_signal": "SIGKILL"}
        job = {"mode": "replicated-job", "labels": {"quorate.job.schedule": "* * * * *"}}
        compose["services"]["report"] = {**helper, "command": "true", "deploy": job}
        compose["services"]["agent"] = {**helper, "command": "sleep 9999", "deploy": {"mode": "global"}}
    owner.quorate("up", "--timeout=5m")
    eventually(owner.create_collection)


def operator_of(owner):
    """Return a colleague who has the Compose files and the policies, but not the Pulumi project."""
    outputs = owner.quorate("lab", "deploy", "--outputs").stdout
    iam = owner.lab.aws.client("iam")
    iam.create_user(UserName="operator")
    for name in ("operatorPolicy", "databasePolicy", "transferPolicy"):
        policy = re.search(rf"^{name}: (.+)", outputs, re.MULTILINE)[1]
        iam.put_user_policy(UserName="operator", PolicyName=name, PolicyDocument=policy)
    key = iam.create_access_key(UserName="operator")["AccessKey"]
    keys = {"AWS_ACCESS_KEY_ID": key["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": key["SecretAccessKey"]}
    root = owner.root.parent / "operator/shop"
    operator = Kinto(owner.lab, root, owner.environment | owner.lab.environment() | keys)
    operator.write({path.name: path.read_text() for path in owner.root.glob("compose*.yaml")})
    return operator


def move_to_rds_and_efs(owner, operator):
    with owner.steady_uploads() as uploads:
        operator.quorate("stop")
        writers = tasks_of_helpers(owner)
        before = contents(operator)
        operator.quorate("data", "export", "../moved")

        owner.use_database("db")
        with owner.editing("compose.quorate.yaml") as overlay:
            overlay["services"]["web"]["volumes"] = ["attachments:/attachments"]
            overlay["volumes"]["attachments"] = {"x-quorate": {"storage": "efs"}}
        owner.quorate("deploy", "--allow=database-change", "--allow=volume-replaced")
        operator.quorate("data", "import", "../moved", "--yes")

        assert contents(operator) == before
        assert "stopped" in operator.quorate("ps").stdout
        assert tasks_of_helpers(owner) <= writers
        operator.quorate("start")
        uploads.assert_resume("the move", in_a_row=4)
    eventually(lambda: len(tasks_of_helpers(owner) - writers) >= 2, 90)


def import_from_an_old_server(owner, operator):
    before = contents(operator)
    operator.quorate("data", "export", "../export")
    export = operator.root.parent / "export"
    script = subprocess.check_output(["pg_restore", "--clean", "--create", "--file=-", export / "db.dump"])
    dump = gzip.compress(script.replace(b"OWNER TO postgres", b"OWNER TO old_owner"))
    (operator.root / "old.sql.gz").write_bytes(dump)
    with tarfile.open(export / "attachments.tar.gz") as archive:
        assert sum(member.isfile() for member in archive) == len(before["files"])
    later = owner.upload("later")

    kept = repeat_after_kills(operator, "import", "../export")["kept"]
    assert contents(operator) == before
    owner.upload("writable")

    operator.quorate("data", "import", "old.sql.gz", "--yes")
    assert rows(operator) == before["rows"]

    operator.quorate("data", "restore", kept, "--yes")
    assert owner.download(later) == "later"


def copy_to_staging(owner, operator):
    owner.quorate("deploy", STAGING)
    production = contents(operator)

    result = repeat_after_kills(
        operator, "copy", "--from=shop", STAGING, "--allow=public-copy", steps=STEPS[:-1]
    )
    assert not result["started"]
    assert contents(operator, STAGING) == production
    operator.quorate("data", "delete", result["kept"], STAGING, "--yes")

    owner.upload("newer")
    url = "postgres://postgres:5d1c0b7e94aa3f62@{Address}:{Port}/postgres".format(
        **owner.instance()["Endpoint"]
    )
    operator.quorate("data", "import", "--from-server", STAGING, "--allow=public-copy", "--yes", stdin=url)
    assert rows(operator, STAGING) == rows(operator) != production["rows"]
    assert "https://shop-staging.example.com" in operator.quorate("start", STAGING).stdout


def restore_after_a_destructive_migration(owner, operator):
    path = owner.upload("restored")
    before = contents(operator)
    time.sleep(1)  # A restore time has no fraction of a second.
    moment = datetime.now(UTC).isoformat()
    with owner.editing("compose.yaml") as compose:
        damage = ["psql", "postgres://postgres:5d1c0b7e94aa3f62@db/postgres", "-c", "DELETE FROM objects"]
        compose["services"]["migrate"] |= {
            "entrypoint": ["env", "PATH=/usr/lib/postgresql/15/bin"],
            "command": damage,
        }
    owner.quorate("deploy")
    assert rows(operator) == "0|"

    owner.quorate("data", "restore", "--time", moment, "--yes")

    assert contents(operator) == before
    assert owner.download(path) == "restored"
    assert "db" in [copy["name"] for copy in json.loads(operator.quorate("data", "--json").stdout)["copies"]]
    owner.quorate("data", "delete", "db", "--yes")
    assert owner.instance() and owner.download(path) == "restored"


def repeat_after_kills(operator, *arguments, steps=STEPS):
    for step in steps:
        operator.kill_at(step, "data", *arguments, "--yes")
        # Waiting for the locks to expire would add 90 seconds to each step.
        for lock in engine_api.ask(operator.engine, "/configs", label=[LABEL_LOCK_OF]):
            run_docker(operator.engine, "config", "rm", lock["ID"])
    return json.loads(operator.quorate("data", *arguments, "--yes", "--json").stdout)


def contents(operator, *options):
    listing = "cd /attachments; find . -type f -exec md5sum {} +"
    files = operator.quorate("run", *options, "web", "--no-entrypoint", "--", "sh", "-ec", listing).stdout
    return {"rows": rows(operator, *options), "files": sorted(files.splitlines())}


def rows(operator, *options):
    return operator.quorate(
        "exec", *options, "db", "--", "psql", "-U", "postgres", "-Atc", ROWS
    ).stdout.strip()


def tasks_of_helpers(owner):
    """Return the tasks of the scheduled job and of the global service."""
    return {task["ID"] for task in owner.tasks() if "python" in task["Spec"]["ContainerSpec"]["Image"]}
