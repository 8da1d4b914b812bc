"""The data commands keep the files of durable and pinned volumes, on real engines and block devices."""

import io
import json
import os
import tarfile

import pytest

from ..waiting import eventually
from .conftest import ONE_NODE

pytestmark = [pytest.mark.part("data"), pytest.mark.timeout(1200)]
VOLUMES = ("durable", "pinned")
WORKERS = [
    {
        "name": "general",
        "min": 1,
        "desired": 1,
        "max": 1,
        "instanceTypes": ["t3.small"],
        "zones": ["use1-az1"],
    }
]
STAGING = "--env=staging"


def deploy(shop):
    """Each volume has a service of its name. Production runs on the worker, and staging on the manager."""
    shop.create("--database=container", workers=WORKERS, **ONE_NODE)
    shop.quorate("up", "--no-deploy", "--timeout=5m")
    idle = {"image": shop.lab.image(), "command": ["sleep", "9999"], "stop_signal": "SIGKILL", "user": "70"}
    services = {name: {**idle, "volumes": [f"{name}:/files"]} for name in VOLUMES}
    shop.write({"compose.yaml": {"services": services, "volumes": dict.fromkeys(VOLUMES)}})
    placement = {"constraints": ["node.role==${ROLE}"]}
    with shop.editing("compose.quorate.yaml") as overlay:
        overlay["services"] = {name: {"deploy": {"placement": placement}} for name in VOLUMES}
        overlay["volumes"] = {name: {"x-quorate": {"storage": name}} for name in VOLUMES}
        overlay["volumes"]["durable"]["driver_opts"] = {"size": "1"}
    template = (shop.root / "compose.quorate.yaml").read_text()
    for role, options in (("manager", [STAGING]), ("worker", [])):
        shop.write({"compose.quorate.yaml": template.replace("${ROLE}", role)})
        shop.quorate("deploy", *options)


def run(shop, service, script, *options):
    return shop.quorate("exec", *options, service, "--", "sh", "-ec", f"cd /files; {script}").stdout.split()


def contents(shop, *options):
    return [run(shop, name, "ls -A; cat photos/a", *options) for name in VOLUMES]


def running_tasks(shop):
    tasks = (task for task in shop.tasks() if task["DesiredState"] == "running")
    return {task["ID"] for task in tasks if task["Status"]["State"] == "running"}


def test_files_are_imported_exported_restored_and_copied_between_nodes(shop):
    deploy(shop)
    shop.write({"old-server/photos/a": "first\n"})
    (shop.root / "old-server/photos/large").write_bytes(large := os.urandom(5_000_000))
    for name in VOLUMES:
        shop.quorate("data", "import", "--volume", name, "old-server", "--yes")
        run(shop, name, f"echo {name} >> photos/a; echo > photos/b; echo > c")
    exported = [["c", "photos", "first", name] for name in VOLUMES]

    # Neither an export nor a load that does not fit interrupts the services.
    serving = running_tasks(shop)
    shop.quorate("data", "export", "export")
    for name in VOLUMES:
        with tarfile.open(shop.root / f"export/{name}.tar.gz") as archive:
            assert archive.extractfile("./photos/large").read() == large
    with tarfile.open(shop.root / "huge.tgz", "w:gz", compresslevel=1) as archive:
        for number in range(64):
            member = tarfile.TarInfo(str(number))
            member.size = 2**24
            archive.addfile(member, io.BytesIO(bytes(member.size)))
    refusal = shop.quorate("data", "import", "--volume=durable", "huge.tgz", "--yes", code=1)
    assert "not enough space" in refusal.stderr
    eventually(lambda: running_tasks(shop) == serving)

    for name in VOLUMES:
        run(shop, name, "echo later > photos/a; rm c")
    shop.quorate("stop")
    imported = shop.quorate("data", "import", "export", "--yes", "--json")
    shop.quorate("start")
    assert contents(shop) == exported

    shop.quorate("data", "copy", "--from=shop", STAGING, "--allow=public-copy", "--start", "--yes")
    assert contents(shop, STAGING) == exported

    restored = shop.quorate("data", "restore", kept_copy(imported), "--yes", "--json")
    shop.quorate("data", "delete", kept_copy(restored), "--yes")
    assert contents(shop) == [["photos", "later"]] * 2


def kept_copy(result):
    return json.loads(result.stdout)["kept"]
