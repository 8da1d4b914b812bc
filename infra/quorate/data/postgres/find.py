"""Find a stack's PostgreSQL databases, and plan the task that works on each."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from quorate.app.database.clients import variables_of
from quorate.app.database.login import with_variables
from quorate.app.operate.one_off_spec import plan_one_off
from quorate.client.aws.errors import translate_aws_errors, with_policy_hint
from quorate.cluster.status.databases import POLICY_HINT, read_databases
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.data.postgres.client import Client
from quorate.data.postgres.store import PostgresStore
from quorate.data.stores import Context, Found, LeftOut
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.swarm.data.record import Data, Storage

_LOGIN_VARIABLES = {"POSTGRES_PASSWORD", "POSTGRES_PASSWORD_FILE", "POSTGRES_HOST_AUTH_METHOD"}


def stores(context: Context) -> Found:
    found = []
    left_out = []
    for data in context.data:
        if not data.is_database:
            continue
        service = min(data.services)
        name = context.application.short_name(service)
        variables = variables_of(context.specs[service])
        execute = context.application.command("exec", name)
        remedy = f"Dump it with `{execute} -- pg_dump -U USER -Fc DATABASE >FILE`"
        if data.storage is Storage.CONTAINER and _LOGIN_VARIABLES.isdisjoint(variables):
            left_out.append(LeftOut(name, "its service has no POSTGRES_PASSWORD", remedy))
            continue
        store = PostgresStore(
            data,
            name,
            connect=partial(_connect, context, data, name),
            allocated_bytes=partial(_allocated_bytes, context, data),
            say=partial(context.say, name),
            dump_remedy=remedy,
        )
        found.append(store)
    return Found(found, left_out)


def _connect(context: Context, data: Data, name: str) -> Client:
    """Clients never run in the server's container, where they would use its memory and outlive a command."""
    service = next(service for service in context.services if service.name == min(data.services))
    plan = plan_one_off(service, context.services, context.tasks, volumes=False)
    if data.storage is Storage.CONTAINER:
        # This name bypasses Swarm's load balancer, which drops a connection that is silent for 15 minutes.
        variables = {"PGHOST": f"tasks.{service.name}", "PGHOSTADDR": "", "QUORATE_CONTAINER": "true"}
        plan = replace(plan, spec=with_variables(plan.spec, variables), entrypoint=None)
    shell = context.resources.enter_context(context.open_shell(plan))
    return Client(name, shell, plan.entrypoint or ())


def _allocated_bytes(context: Context, data: Data) -> int:
    """`maxSize` does not count, because RDS adds storage too slowly for a load."""
    if data.storage is Storage.CONTAINER:
        return 0
    instance = read_databases(context.table).named(data.instance)
    if instance is None:
        raise Failed(f"the cluster has no database {data.instance}. Run {suggest('cluster status')}")
    try:
        with translate_aws_errors("rds DescribeDBInstances"):
            rds = context.table.session.client("rds", config=SHORT_CALLS)
            (raw,) = rds.describe_db_instances(DBInstanceIdentifier=instance.identifier)["DBInstances"]
    except Unknown as error:
        raise Unknown(with_policy_hint(error, POLICY_HINT)) from error
    return int(raw["AllocatedStorage"]) * 2**30
