"""An export of a whole application does not succeed without its database."""

import re
import shlex

import pytest

from ...memory_swarm.cluster import service
from .stacks import EFS, LIVE, SERVICES, VOLUMES, refusal, stacks

__all__ = ["stacks"]
PINNED = {"x-quorate": {"storage": "pinned"}}


def add_server(shop, image, path):
    server = {"image": image, "volumes": [f"server:{path}"]}
    shop.given({**SERVICES, "server": server}, "--allow=not-pinned", volumes={**VOLUMES, "server": PINNED})


@pytest.mark.parametrize(
    ("image", "path", "options"),
    [
        ("mysql:8", "/var/lib/mysql", []),
        ("mariadb:11", "/var/lib/mysql", ["--check"]),
        ("mongo:8", "/data/db", []),
    ],
)
def test_an_export_that_would_leave_out_a_database_is_refused(
    shop, stacks, tmp_path, *, image, path, options
):
    add_server(shop, image, path)

    result = shop.run("data", "export", str(tmp_path / "nightly"), *options)

    assert result.code == 1, result.output
    assert not (tmp_path / "nightly").exists()


@pytest.mark.slow
@pytest.mark.parametrize("others", [[], ["reports"]], ids=["one volume", "two volumes"])
def test_the_printed_commands_export_everything_else(shop, stacks, tmp_path, others):
    server = {"image": "mysql:8", "volumes": ["server:/var/lib/mysql"]}
    workers = {name: service(volumes=[f"{name}:/files"]) for name in others}
    volumes = {**VOLUMES, "server": PINNED, **dict.fromkeys(others, EFS)}
    shop.given({**SERVICES, **workers, "server": server}, "--allow=not-pinned", volumes=volumes)
    stacks.contents["shop_reports"] = {LIVE: "old"}
    directory = tmp_path / "last night"

    for command in re.findall(
        r"`quorate (data export .*?)`", refusal(shop, "data", "export", str(directory))
    ):
        shop.succeed(*shlex.split(command))

    exported = {path.name.partition(".")[0] for path in directory.rglob("*.*")}
    assert exported == {"quorate-export", "db", "uploads", *others}


def test_a_disposable_database_does_not_fail_an_export(shop, stacks):
    labels = {"quorate.volumes.disposable": "true"}
    server = {"image": "mysql:8", "volumes": ["server:/var/lib/mysql"], "deploy": {"labels": labels}}
    shop.given({**SERVICES, "server": server}, volumes={**VOLUMES, "server": {}})

    shop.succeed("data", "export", "../nightly")


def test_a_selected_volume_is_still_exported(shop, stacks):
    add_server(shop, "mysql:8", "/var/lib/mysql")

    shop.succeed("data", "export", "../nightly", "--volume=uploads")


def test_redis_does_not_fail_an_export(shop, stacks):
    add_server(shop, "redis:7", "/data")

    shop.succeed("data", "export", "../nightly")
