"""Queries and locks of a relay whose node is drained, or loses power."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from ..docker_cli import docker
from ..example_stacks import wait_running
from ..waiting import eventually
from .conftest import ONE_NODE

PASSWORD = "a-long-enough-password"
WORKER = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
SERVICES = {
    "db": {
        "image": "postgres:15",
        "environment": {"POSTGRES_USER": "shop", "POSTGRES_PASSWORD": PASSWORD},
        "volumes": ["data:/var/lib/postgresql/data"],
    },
    "client": {
        "image": "python:3.11-slim",  # The stand-in has PostgreSQL's programs.
        "command": ["sleep", "100000"],
        "restart": "always",
        "stop_signal": "SIGKILL",
        "environment": {"PGUSER": "shop", "PGPASSWORD": PASSWORD},
        "depends_on": ["db"],
        "deploy": {"placement": {"constraints": ["node.role==manager"]}},
    },
}
PSQL = "/usr/lib/postgresql/15/bin/psql"
UPDATE = "UPDATE visits SET count = count + 1 RETURNING count"
KEEP_SENDING = "DO 'BEGIN LOOP RAISE NOTICE ''sent''; PERFORM pg_sleep(1); END LOOP; END'"
"""With unacknowledged data, TCP sends no keepalives, and only tcp_user_timeout ends the session."""


def sql(shop, relay, statement, *options):
    (client,) = wait_running(shop.engine, "shop_client", 1)
    container = client["Status"]["ContainerStatus"]["ContainerID"]
    return docker(
        shop.engine, "exec", *options, container, PSQL, "-h", relay, "-Atqc", statement, timeout=120
    )


def relays(shop, worker_id):
    """Return the addresses of the manager's relay and of the worker's."""
    addresses = {
        task["NodeID"]: task["NetworksAttachments"][0]["Addresses"][0].partition("/")[0]
        for task in wait_running(shop.engine, "shop_db", 2)
    }
    on_worker = addresses.pop(worker_id)
    (on_manager,) = addresses.values()
    return on_manager, on_worker


def wait_for_sleeping_queries(shop, relay, count):
    sleeping = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    eventually(lambda: sql(shop, relay, sleeping) == str(count))


@pytest.mark.part("data")
@pytest.mark.timeout(900)
def test_a_drain_lets_a_query_finish_and_a_power_cut_frees_its_locks(shop):
    shop.write({"compose.yaml": {"services": SERVICES, "volumes": {"data": {}}}})
    shop.create(**ONE_NODE, workers=[WORKER])
    shop.quorate("up", "--timeout=5m")
    (worker,) = (host for host in shop.lab.hosts() if host.role == "worker")
    worker_id = docker(worker.docker_host, "info", "--format={{.Swarm.NodeID}}")
    shop.quorate("cluster", "rebalance")
    staying, leaving = relays(shop, worker_id)

    with ThreadPoolExecutor() as pool:
        query = pool.submit(sql, shop, leaving, "CREATE TABLE visits AS SELECT 0 AS count FROM pg_sleep(45)")
        wait_for_sleeping_queries(shop, staying, 1)
        shop.quorate("cluster", "drain", worker.instance_id)
        query.result()

    shop.quorate("cluster", "undrain", worker.instance_id)
    shop.quorate("cluster", "rebalance")
    staying, leaving = relays(shop, worker_id)
    assert sql(shop, leaving, "SELECT source FROM pg_settings WHERE name = 'tcp_user_timeout'") == "user"
    sql(shop, staying, f"CREATE USER reports PASSWORD '{PASSWORD}'; GRANT ALL ON visits TO reports")
    lock = "BEGIN; SELECT FROM visits FOR SHARE"
    sql(shop, leaving, f"{lock}; SELECT pg_sleep(3600)", "--detach")
    for user in ("shop", "reports"):
        login = (f"--env=PGUSER={user}", "--env=PGDATABASE=shop")
        sql(shop, leaving, f"{lock}; {KEEP_SENDING}", "--detach", *login)
    wait_for_sleeping_queries(shop, staying, 3)
    start = time.monotonic()
    shop.lab.switches.host_kill(worker.instance_id)

    assert sql(shop, staying, UPDATE) == "1"
    waited = time.monotonic() - start
    print(f"the write waited for {waited:.0f} s")
    assert waited < 60
