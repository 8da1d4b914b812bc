"""Two managed databases for the in-memory swarm, and an application that uses them."""

import json

import pytest

from quorate.contract.databases import DATABASES_ITEM, ManagedDatabase, ManagedDatabases

from ....memory_swarm.cluster import service

CONSENT = "--allow=database-change"
MASTER = "the-master-password"
MAIN, COPY = (
    ManagedDatabase(
        name=name, identifier=name, resource_id=f"db-{name}", host=f"{name}.test", version=17, secret="rds!db"
    )
    for name in ("main", "copy")
)


@pytest.fixture(autouse=True)
def _databases(shop):
    shop.aws_secrets["rds!db"] = json.dumps({"password": MASTER})
    provide(shop, MAIN, COPY)


def provide(shop, *instances):
    shop.table.write(DATABASES_ITEM, document=ManagedDatabases(instances).to_json())


def services(database="main", web=None, **variables):
    db = {"image": "postgres:17", "environment": {"POSTGRES_PASSWORD": "a-long-enough-password", **variables}}
    db["x-quorate"] = {"database": database} if database else {}
    return {"db": db, "web": (web or service()) | {"depends_on": ["db"]}}


def hosts(shop, name="shop_db"):
    return {
        task.env.get("DATABASE_HOST")
        for task in shop.swarm.tasks
        if (task.name, task.state) == (name, "running")
    }


def assert_refused(result, code="database-change"):
    assert result.code == 1 and code in result.output, result.output
