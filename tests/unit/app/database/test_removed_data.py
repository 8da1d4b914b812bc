"""The data of a removed stack stays protected until one of its releases has succeeded."""

import pytest

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ....memory_swarm.cluster import service
from .managed_databases import _databases, assert_refused, services

__all__ = ["_databases"]

EFS = {"x-quorate": {"storage": "efs"}}


def renamed(database):
    found = services(database)
    return {"pg": found["db"], "web": found["web"] | {"depends_on": ["pg"]}}


@pytest.mark.slow
def test_an_earlier_name_of_the_database_service_is_forgotten(shop):
    for release in (services(), renamed("main")):
        shop.given(release)
        shop.succeed("remove", "--yes")

    assert shop.run("deploy").code == 0


@pytest.mark.slow
def test_a_failed_release_does_not_let_a_container_replace_the_database(shop):
    other = {"stats": services("")["db"]}
    shop.given(services() | other)
    shop.succeed("remove", "--yes")
    assert shop.release(services(EXIT="1") | other).code == 1

    result = shop.release(renamed("") | other)

    assert result.code == 1 and "database-change" in result.output


def test_a_failed_release_does_not_let_a_renamed_efs_volume_start_empty(shop):
    def release(key, migration="true"):
        waits = {"migrate": {"condition": "service_completed_successfully"}}
        web = service(volumes=[f"{key}:/uploads"], depends_on=waits)
        return shop.release({"migrate": service("1", migration), "web": web}, volumes={key: EFS})

    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    assert release("uploads").code == 0
    shop.succeed("remove", "--yes")
    assert release("uploads", "exit 1").code == 1

    result = release("media")

    assert result.code == 1 and "files-on-efs" in result.output


def test_a_release_without_a_database_does_not_let_a_container_replace_it(shop):
    shop.given(services())
    shop.succeed("remove", "--yes")
    shop.given({"web": service()})

    assert_refused(shop.release(services("")))


@pytest.mark.slow
def test_a_repeated_release_forgets_the_earlier_name(shop):
    def interrupt(method, path):
        if method == "DELETE" and record["ID"] in path:
            shop.before_call.clear()
            raise KeyboardInterrupt

    shop.given(services())
    shop.succeed("remove", "--yes")
    (record,) = (raw for name, raw in shop.engine.objects("config").items() if "-databases-" in name)
    shop.before_call.append(interrupt)
    shop.release(renamed("main"))
    assert not shop.before_call
    shop.given(renamed("main"))

    shop.given(renamed("main") | {"stats": services("")["db"]})
