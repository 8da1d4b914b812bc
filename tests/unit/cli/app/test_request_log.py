"""`quorate logs --requests`. tests/lab/router checks the format against the real router."""

import pytest

from ....memory_swarm.cluster import IMAGE
from ....memory_swarm.repository import open_repository

LINES = (
    "quorate-request 200 12 -- shop_web GET example.com /?from%20a%2Fcdn",
    "quorate-request 500 70001 -- shop_api POST example.com /api/\x1b[2J",
    "quorate-request -1 5 CH shop_web GET example.com /slow?-",
    "quorate-request 200 1 -- shop_eu_web GET eu.example.com /",
    "Server shop_web:1/task1-1 is UP",
)


@pytest.fixture
def shop(tmp_path, monkeypatch):
    def create(stack, name, labels, **container):
        spec = {
            "Name": f"{stack}_{name}",
            "Labels": {"com.docker.stack.namespace": stack, "quorate.app.project": "ours", **labels},
        }
        shop.engine.create_service(spec | {"TaskTemplate": {"ContainerSpec": {"Image": IMAGE, **container}}})

    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    with open_repository(tmp_path / "shop", monkeypatch) as shop:
        shop.write({})
        for stack, name in (("shop", "web"), ("shop", "api"), ("shop_eu", "web")):
            create(stack, name, {"quorate.host": f"example.com/{name}", "quorate.port": "80"})
        create("shop", "worker", {})
        script = "".join(f"echo {line}; sleep 1;" for line in LINES)
        create("quorate-ingress", "router", {}, Command=["sh", "-c", f"{script} sleep 9999"])
        shop.sleep(30)
        yield shop


def statuses(shop, *options):
    return [
        entry["status"]
        for entry in shop.succeed("logs", "--requests", "--json", *options).document["requests"]
    ]


def test_json_has_each_requests_id_if_the_router_has_logged_one(shop):
    requests = shop.succeed("logs", "--requests", "--json").document["requests"]
    assert [entry["request_id"] for entry in requests] == ["from a/cdn", None, None]
    assert (requests[0]["path"], requests[2]["path"]) == ("/", "/slow")


def test_only_the_selected_services_requests_are_listed_and_counted(shop):
    assert statuses(shop) == statuses(shop, "--since=1h") == [200, 500, None]
    assert statuses(shop, "--tail=2") == [500, None]
    assert statuses(shop, "api") == [500]
    output = shop.succeed("logs", "--requests").output
    assert "500  70001 ms  api  POST example.com/api/" in output and "\x1b" not in output

    refused = shop.run("logs", "--requests", "worker")
    assert refused.code == 1 and "no request is routed to worker" in refused.output
