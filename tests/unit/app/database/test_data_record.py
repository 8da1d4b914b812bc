"""No release leaves the data in a stack's record without consent, whatever was renamed or forgotten."""

from dataclasses import replace

import pytest
from botocore.exceptions import ClientError

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ....memory_swarm.cluster import service
from .managed_databases import CONSENT, MAIN, _databases, assert_refused, hosts, provide, services

__all__ = ["_databases"]

RECORD = "/quorate/memory/variables/_data/shop"
REPLACED = "volume-replaced"
slow = pytest.mark.slow


def release(shop, name, *options, storage="efs", path="/uploads"):
    """Release a service with a volume that is named after it."""
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    files = {name: service(volumes=[f"{name}-files:{path}"])}
    volumes = {f"{name}-files": {"x-quorate": {"storage": storage}}}
    return shop.release(files, "--allow=not-pinned", *options, volumes=volumes)


def stored(shop):
    return shop.ssm.get_parameter(Name=RECORD)["Parameter"]


def store(shop, text):
    shop.ssm.put_parameter(Name=RECORD, Value=text, Type="String", Overwrite=True)


def recreate_swarm(shop):
    shop.succeed("remove", "--yes")
    for config in shop.engine.objects("config").values():
        shop.engine.remove_object("config", config)


def deny(shop, operation):
    def refuse(params, **_):
        if "/_data" in params.get("Name", params.get("Path")):
            raise ClientError({"Error": {"Code": "AccessDeniedException"}}, operation)

    shop.ssm.meta.events.register(f"provide-client-params.ssm.{operation}", refuse)


@pytest.mark.parametrize("storage", ["efs", pytest.param("pinned", marks=slow)])
def test_renaming_a_service_with_its_volume_needs_consent_in_both_directions(shop, storage):
    assert release(shop, "web", storage=storage).code == 0

    assert_refused(release(shop, "app", storage=storage, path="/media"), REPLACED)
    volumes = {"media": {"x-quorate": {"storage": storage}}}
    assert_refused(shop.release({"web": service(volumes=["media:/uploads"])}, volumes=volumes), REPLACED)
    assert release(shop, "app", f"--allow={REPLACED}", storage=storage).code == 0
    assert_refused(shop.run("rollback"), REPLACED)


@pytest.mark.parametrize("between", [pytest.param("release", marks=slow), "down"])
def test_a_volume_is_remembered_without_its_service(shop, between):
    release(shop, "web")
    if between == "release":
        shop.given({"other": service()})
    else:
        recreate_swarm(shop)

    assert_refused(release(shop, "app"), "files-on-efs")
    assert release(shop, "web", "--check").code == 0


def test_a_recreated_cluster_continues_only_on_the_restored_database(shop):
    shop.given(services())
    recreate_swarm(shop)

    provide(shop, replace(MAIN, resource_id="db-empty"))
    assert_refused(shop.run("deploy"))
    provide(shop, replace(MAIN, resource_id="db-restored", restored=True))
    assert_refused(shop.release(services(POSTGRES_DB="other")))
    shop.given(services())

    assert "db-restored" in stored(shop)["Value"]


def test_only_a_change_is_written_and_never_a_password(shop):
    shop.given(services())
    first = stored(shop)

    shop.given(services(web=service("2")))

    assert stored(shop) == first and "a-long-enough-password" not in first["Value"]


@slow
def test_a_stack_that_was_removed_without_a_record_is_protected(shop):
    release(shop, "web", storage="pinned")
    shop.succeed("remove", "--yes")
    shop.ssm.delete_parameter(Name=RECORD)

    assert_refused(release(shop, "app", storage="pinned"), REPLACED)


@pytest.mark.parametrize("operation", ["PutParameter", pytest.param("GetParametersByPath", marks=slow)])
def test_a_role_without_the_permission_warns_once_and_keeps_its_protection(shop, operation):
    deny(shop, operation)

    assert shop.given(services()).output.count("its data is not recorded") == 1
    assert_refused(shop.release(services("copy")))
    shop.succeed("remove", "--yes")
    assert_refused(shop.release(services("copy")))


@pytest.mark.parametrize("choice", ["main", pytest.param("copy", marks=slow)])
def test_nothing_switches_while_the_record_and_the_services_disagree(shop, choice):
    shop.given(services())
    outdated = stored(shop)["Value"]
    shop.given(services("copy"), CONSENT)
    store(shop, outdated)  # Quorate 0.5.0 has made that switch.

    assert_refused(shop.release(services(choice)), "record has database main")
    assert_refused(shop.run("rollback", "1"))
    assert hosts(shop) == {"copy.test"}

    shop.succeed("deploy", CONSENT)
    assert hosts(shop) == {f"{choice}.test"}
    shop.succeed("deploy", "--check")


def test_an_unreadable_record_is_not_an_empty_one(shop):
    store(shop, '{"schema": 1}')

    result = shop.release(services(), CONSENT)

    assert result.code != 0 and f"cannot read the data record {RECORD}" in result.output
    assert not shop.swarm.tasks and stored(shop)["Version"] == 1
