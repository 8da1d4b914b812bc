"""Records what a release stores for an application with a database on RDS and uploads on EFS:

    .venv/bin/python -m tests.compat.record_managed_data > tests/compat/managed_data/VERSION.json

Never edit a recording to make a test pass.
"""

import json
import tempfile
from pathlib import Path

import pytest

from quorate.contract.databases import DATABASES_ITEM, ManagedDatabase, ManagedDatabases
from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ..lab.debian_13 import compose_environment
from ..memory_swarm.cluster import service
from ..memory_swarm.repository import open_repository

INSTANCE = ManagedDatabase(
    name="db", identifier="shop-db", resource_id="db-1", host="db.test", version=17, secret="rds!db"
)
SERVICES = {
    "web": service(volumes=["uploads:/uploads"], depends_on=["db"]),
    "db": {
        "image": "postgres:17",
        "environment": {"POSTGRES_PASSWORD": "a-long-enough-password"},
        "x-quorate": {"database": "db"},
    },
}


def provision(shop, items):
    shop.rules = 2
    shop.aws_secrets["rds!db"] = json.dumps({"password": "the-master-password"})
    for key, document in items.items():
        shop.table.write(key, document=document)


def record(shop):
    items = {DATABASES_ITEM: ManagedDatabases((INSTANCE,)).to_json(), FILE_SYSTEM_ITEM: "fs-1.test"}
    provision(shop, items)
    shop.given(SERVICES, volumes={"uploads": {"x-quorate": {"storage": "efs"}}})
    parameters = shop.ssm.get_parameters_by_path(Path="/quorate", Recursive=True)["Parameters"]
    return {
        "items": items,
        "parameters": [{key: found[key] for key in ("Name", "Type", "Value")} for found in parameters],
        "files": {file.name: file.read_text() for file in sorted(shop.folder.glob("*.yaml"))},
        "objects": shop.swarm.objects,
        "services": [found.spec for found in shop.swarm.services.values()],
    }


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary, pytest.MonkeyPatch.context() as patch:
        for name, value in compose_environment(Path(temporary, "docker")).items():
            patch.setenv(name, value)
        patch.setenv("DOCKER_HOST", f"unix://{temporary}/none")
        with open_repository(Path(temporary, "shop"), patch) as repository:
            print(json.dumps(record(repository), indent=1))
