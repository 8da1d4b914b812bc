"""The checks of `quorate up` before and after it creates an RDS instance or changes its class."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial

from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import database_state, read_databases
from quorate.contract.databases import instance_identifier
from quorate.errors import Failed, Unknown
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.steps import Step
from quorate.settings import Settings
from quorate.settings.schema.databases import DatabaseKeys

_SERVICE = "rds.amazonaws.com"
_SERVICE_ROLE = "AWSServiceRoleForRDS"


def check_offers(account: Account, settings: Settings | None) -> list[str]:
    """Raise Failed if RDS does not offer a new class or version. Return warnings."""
    if settings is None:
        return []
    try:
        for name, keys in _pending(account, settings).items():
            # Only the Pulumi program knows the class that a restore inherits.
            if not keys.restore or "instance_class" in keys.model_fields_set:
                _require_offer(account, settings, name)
    except Unknown as error:
        return [f"cannot check that RDS offers the databases' classes and versions: {error}"]
    return []


def service_role_steps(account: Account, settings: Settings | None, console: Console) -> Iterator[Step]:
    """RDS creates its role on first use, but a new account's first subnet group can fail without it."""
    with suppress(Unknown):
        if _pending(account, settings) and not account.call(
            "iam.get_role", ignore=["NoSuchEntity"], RoleName=_SERVICE_ROLE
        ):
            yield "create RDS's service-linked role", partial(_create_service_role, account, console)


@contextmanager
def explain_capacity_errors(account: Account, settings: Settings | None) -> Iterator[None]:
    """Pulumi writes its errors to the terminal, so the only evidence is a database that is still pending."""
    try:
        yield
    except Failed as error:
        with suppress(Unknown):
            if keys := [f"databases.{name}.class" for name in _pending(account, settings)]:
                raise Failed(
                    f"{error}. If the error is InsufficientDBInstanceCapacity or "
                    "InvalidVPCNetworkStateFault, RDS lacks capacity in the cluster's zones: try later, or "
                    f"set {' or '.join(keys)} to another family or size"
                ) from error
        raise


def database_warnings(table: RequestTable) -> Iterator[str]:
    """The provider reports success even if RDS had no capacity for a standby."""
    try:
        databases = read_databases(table).instances
    except Unknown as error:
        yield f"cannot check the databases: {error}"
        return
    for database in databases:
        state = database_state(table, database)
        if state.is_serving and state.multi_az and not state.standby_zone:
            yield (
                f"{state.problem}, so it would be down with its zone. RDS may lack capacity: run `pulumi up "
                f"--refresh` later, or change databases.{state.name}.class"
            )
        elif state.warning:
            yield state.warning.message


def _pending(account: Account, settings: Settings | None) -> dict[str, DatabaseKeys]:
    """Return the databases that do not exist, or do not have the class that the stack file sets."""
    pending = {}
    for name, keys in settings.databases.items() if settings else ():
        present = account.call(
            "rds.describe_db_instances",
            "DBInstances[0].DBInstanceClass",
            ignore=["DBInstanceNotFound"],
            DBInstanceIdentifier=instance_identifier(account.cluster, name),
        )
        if not present or ("instance_class" in keys.model_fields_set and present != keys.instance_class):
            pending[name] = keys
    return pending


def _require_offer(account: Account, settings: Settings, name: str) -> None:
    keys = settings.databases[name]
    offers = account.call(
        "rds.describe_orderable_db_instance_options",
        "OrderableDBInstanceOptions[?StorageType=='gp3']",
        Engine="postgres",
        DBInstanceClass=keys.instance_class,
    )
    suitable = (offer for offer in offers if offer["MultiAZCapable"] or not keys.multi_az)
    versions = {offer["EngineVersion"].partition(".")[0] for offer in suitable}
    if str(keys.version) in versions:
        return
    standby = " with a standby" if keys.multi_az else ""
    if versions:
        fix = f"Change databases.{name}.class, or use one of its versions: {', '.join(sorted(versions))}"
    else:
        fix = (
            f"Change databases.{name}.class; `aws rds describe-orderable-db-instance-options --engine "
            "postgres` lists the classes"
        )
    raise Failed(
        f"RDS does not offer PostgreSQL {keys.version} on {keys.instance_class}{standby} in "
        f"{account.region}. Nothing was changed. {fix}"
    )


def _create_service_role(account: Account, console: Console) -> None:
    console.say(f"$ aws iam create-service-linked-role --aws-service-name {_SERVICE}")
    # IAM returns InvalidInput if the role exists.
    account.call("iam.create_service_linked_role", ignore=["InvalidInput"], AWSServiceName=_SERVICE)
