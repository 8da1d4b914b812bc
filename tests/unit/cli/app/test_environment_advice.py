"""A command for staging never advises a command that would act on production."""

import pytest

from quorate.timestamps import format_timestamp

from ....memory_swarm.cluster import service
from ....memory_swarm.suggestions import without_environment
from ...app.database.managed_databases import _databases, services

__all__ = ["_databases"]


def test_a_restore_after_a_failed_first_release_advises_a_release_of_staging(shop):
    (shop.folder / "compose.quorate.staging.yaml").write_text("services: {db: {x-quorate: {database: copy}}}")
    assert "has failed" in shop.release(services(web=service(script="exit 1")), "--env=staging").stderr

    result = shop.run(
        "data", "restore", "--time", format_timestamp(shop.swarm.now), "--env=staging", "--json"
    )

    assert "Run `quorate deploy --env staging`" in result.stderr
    assert "Run `quorate deploy --env staging`" in result.document["error"]


@pytest.mark.parametrize(
    "command",
    [
        "history",
        "ps",
        "stop",
        "start",
        "restart",
        "scale web=2",
        "variables list",
        "data restore",
        "data delete 1",
    ],
)
def test_a_command_for_an_undeployed_environment_keeps_it_in_its_advice(shop, command):
    shop.write({"web": service()})

    assert "--env staging`" in shop.run(*command.split(), "--env", "staging").output


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ("Run `quorate deploy`, and see `quorate ps --env qa`", ["quorate deploy"]),
        ("To return to it: quorate data restore main", ["quorate data restore main"]),
        (
            "Run `openssl rand | quorate variables set KEY --env qa-2`",
            ["quorate variables set KEY --env qa-2"],
        ),
        ("quorate deploy: failed. See `quorate cluster status` or `quorate run --help`", []),
    ],
)
def test_the_harness_finds_a_suggestion_without_the_environment(output, expected):
    assert without_environment(["deploy", "--env", "qa"], output) == expected
