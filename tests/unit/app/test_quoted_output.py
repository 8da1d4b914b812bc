"""Both commands hide the whole of a variable in what they quote from a failed task."""

import pytest

from ...memory_swarm.cluster import service

ECHO = "echo password=hunter&second-half; exit 1"


@pytest.mark.parametrize("command", ["cluster deploy", "deploy"])
@pytest.mark.parametrize(
    "settings", [{"script": ECHO}, {"healthcheck": {"test": ECHO, "interval": "1s"}}], ids=["log", "probe"]
)
def test_a_variable_whose_start_is_written_like_a_password_is_hidden_whole(shop, command, settings):
    services = {"web": service(environment={"DB_PASSWORD": "hunter&second-half"}, **settings)}

    if command == "deploy":
        result = shop.release(services, "--allow", "sample-secret")
    else:
        result = shop.deploy(shop.file(services))

    assert "password=***" in result.output and "second-half" not in result.output, result.output
