"""`quorate status` and `ps` report whether the application serves, and its failed requests."""

import json
import subprocess
import threading
from dataclasses import replace
from functools import partial
from unittest.mock import Mock

import pytest

from quorate.app.operate import recent_requests, serving_reader
from quorate.app.routes import verification
from quorate.client.access import leader_engine
from quorate.client.access.engine_api import EngineApi, Silent
from quorate.cluster import read_status
from quorate.cluster.status.facts import ClusterFacts
from quorate.contract.items import REPORT_ITEM
from quorate.contract.reports import ReportedVolume, ReportedWarning
from quorate.errors import Failed
from quorate.swarm.retry import Deadline

from ....memory_swarm.cluster import IMAGE
from ....memory_swarm.repository import open_repository

OK = "200 1 -- shop_web GET example.com /"
ERROR = "500 1 -- shop_web GET example.com /"


@pytest.fixture
def shop(tmp_path, monkeypatch):
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    monkeypatch.setattr(
        read_status, "read_facts", lambda table: ClusterFacts("memory", shop.swarm.now, table.report(), [])
    )
    with open_repository(tmp_path / "shop", monkeypatch) as shop:
        shop.write({})
        yield shop


def create(shop, name, labels, replicas, script=""):
    labels = {"com.docker.stack.namespace": name.partition("_")[0], "quorate.app.project": "ours", **labels}
    container = {"Image": IMAGE, "Command": ["sh", "-c", f"{script} sleep 9999"]}
    spec = {"Name": name, "Labels": labels, "TaskTemplate": {"ContainerSpec": container}}
    shop.engine.create_service(spec | {"Mode": {"Replicated": {"Replicas": replicas}}})


@pytest.fixture
def serve(shop, monkeypatch):
    def serve(*logged, response=200, replicas=1, hosts="example.com", script=""):
        """Both routers log these requests. Without a `response`, this machine cannot reach the site."""
        create(shop, "shop_web", {"quorate.host": hosts, "quorate.port": "80"}, replicas)
        script += "".join(f"echo quorate-request {line}; sleep 1;" for line in logged)
        create(shop, "quorate-ingress_router", {}, 2, script)
        shop.sleep(20)
        head = f"HTTP/2 {response}\nquorate-router: {shop.swarm.service('quorate-ingress_router').id}\n\n"
        result = (0, head, "") if response else (28, "", "timed out")
        monkeypatch.setattr(verification, "_curl", lambda *_: subprocess.CompletedProcess([], *result))

    return serve


@pytest.mark.parametrize(
    ("logged", "site", "verdict", "headline"),
    [
        ([], {}, "serving", "shop is serving\n  example.com  responds with 200; no request logged"),
        ([OK, ERROR], {}, "degraded", "shop is serving, but requests have failed"),
        ([ERROR], {"response": 500}, "not-serving", "shop is not serving"),
        ([OK], {"response": 500}, "failing", "shop is failing requests"),
        ([OK], {"response": None, "replicas": 0}, "not-serving", "shop is not serving"),
        ([OK], {"response": None}, "unknown", "Whether shop is serving is unknown"),
        ([], {"response": 400}, "unknown", "Whether shop is serving is unknown"),
        ([ERROR], {"response": None}, "failing", "shop is failing requests"),
    ],
)
@pytest.mark.needs("curl")
def test_status_starts_with_the_application_and_keeps_its_exit_code(
    shop, serve, *, logged, site, verdict, headline
):
    serve(*logged, **site)

    assert shop.succeed("status").stdout.startswith(headline)
    document = shop.succeed("status", "--json").document
    assert document.pop("application")["verdict"] == verdict
    assert document == shop.succeed("cluster", "status", "--json").document


def test_an_application_without_services_or_routes_is_not_called_serving(shop):
    assert shop.succeed("status").stdout.startswith("shop is not deployed")
    create(shop, "shop_worker", {}, 1)
    shop.sleep(10)
    assert shop.succeed("status").stdout.startswith("shop has no routes")
    assert "requests" not in shop.succeed("ps").output
    shop.succeed("stop")
    shop.table.write(REPORT_ITEM, document=replace(shop.table.report(), at=shop.swarm.now).to_json())
    assert shop.succeed("status").stdout.startswith("shop is stopped")


def test_each_route_gets_only_its_own_failures_of_the_last_minute(shop, serve):
    serve(
        "404 1 -- shop_web GET example.com /apix",
        "503 1 CC shop_web GET example.com /client-left",
        "500 1 -- blog_web GET example.com /",
        "200 1 -- shop_web GET example.com /api",
        "504 1 sH shop_web GET example.com /api/users",
        "500 1 -- shop_web GET eu.example.com /",
        hosts="example.com,example.com/api,*.example.com",
    )

    failing = shop.succeed("ps", "--json").document["failing_routes"]
    counts = [(route["address"], route["failed"], route["total"]) for route in failing]
    assert counts == [("example.com/api", 2, 4), ("*.example.com", 2, 2)]
    note = "web: example.com/api: 2 of 4 requests failed in the last minute"
    assert note in shop.succeed("ps").stdout
    assert "2 of 4 requests failed in the last minute" in shop.succeed("status").stdout
    shop.sleep(60)
    assert "failed" not in shop.succeed("ps").stdout


@pytest.mark.needs("curl")
def test_status_counts_404s_and_clients_that_left_apart_from_failures(shop, serve):
    serve(
        OK,
        "404 1 -- shop_web GET example.com /app.js",
        "400 5000 CD shop_web GET example.com /api/gave-up",
        "400 4999 CD shop_web GET example.com /api/left-early",
        "200 9000 CD shop_web GET example.com /api/event-stream",
        "400 9000 CD blog_web GET example.com /",
        hosts="example.com,example.com/api",
    )

    application = shop.succeed("status", "--json").document["application"]
    _, site, api, *_ = shop.succeed("status").stdout.splitlines()

    counts = [route["requests"] for route in application["routes"]]
    fields = ("total", "failed", "not_found", "abandoned")
    assert [[count[field] for field in fields] for count in counts] == [[4, 0, 2, 0], [0, 0, 0, 2]]
    assert "left" not in site and "0 of 4 requests failed in the last minute; 2 got 404;" in site
    assert api.endswith("answered in the last minute; 2 clients left after 5 s or more without a response")
    assert application["verdict"] == "serving"


@pytest.fixture
def avoid(shop, serve, monkeypatch):
    """The task in slot N has the address 10.0.1.N."""
    describe = type(shop.swarm)._task_entry

    def with_address(swarm, task):
        attachment = {"Network": {"ID": "edge"}, "Addresses": [f"10.0.1.{task.slot}/24"]}
        return describe(swarm, task) | {"NetworksAttachments": [attachment]}

    def avoid(*lines):
        """Both routers have logged these lines in the last seconds."""
        serve(replicas=3, script="sleep 17;" + "".join(f"echo quorate-avoided {line};" for line in lines))

    monkeypatch.setattr(type(shop.swarm), "_task_entry", with_address)
    return avoid


@pytest.mark.needs("curl")
@pytest.mark.parametrize(
    ("reason", "step"), [("no-response", "`quorate restart web`"), ("packet-loss", "`quorate docs ")]
)
def test_status_names_a_task_while_the_routers_avoid_it(shop, avoid, reason, step):
    avoid("shop_web 10.0.1.2 earlier-reason", f"shop_web 10.0.1.2 {reason}")
    (task,) = [task for task in shop.swarm.tasks if (task.name, task.slot) == ("shop_web", 2)]

    headline, line, *_ = shop.succeed("status").stdout.splitlines()
    application = shop.succeed("status", "--json").document["application"]

    (found,) = application["avoided"]
    assert (found["id"], found["reasons"], found["routers"]) == (task.id, [reason], 2)
    assert headline == "shop is serving, but its routers avoid 1 task" and application["verdict"] == "serving"
    assert line.startswith(f"  web.2.{task.id[:7]} on {found['node']}") and step in line
    shop.sleep(10)
    assert shop.succeed("status").stdout.startswith("shop is serving\n")


def test_an_address_of_another_service_or_of_no_task_is_ignored(shop, avoid):
    avoid("blog_web 10.0.1.2 no-response", "shop_web 10.0.1.9 no-response")
    assert shop.succeed("status", "--json").document["application"]["avoided"] == []


def test_status_shows_each_routes_durations_without_websockets(shop, serve):
    pages = [f"200 {ms} -- shop_web GET example.com /" for ms in (2900, 3, 2000, 2010, 1990)]
    socket = "101 900000 -- shop_web GET example.com /socket"
    serve(*pages, socket, hosts="example.com,example.com/api")

    routes = shop.succeed("status", "--json").document["application"]["routes"]

    assert [route["requests"]["median_ms"] for route in routes] == [2000, None]
    assert "last minute; median 2000 ms, p95 2900 ms\n" in shop.succeed("status").stdout


@pytest.mark.needs("curl")
@pytest.mark.parametrize(("age", "data"), [(1200, "snapshot of 20 min ago"), (None, "can be minutes old")])
def test_status_starts_with_a_down_service_and_the_restore_of_its_volume(shop, serve, age, data):
    labels = {"com.docker.stack.namespace": "shop", "quorate.app.project": "ours"}
    template = {"ContainerSpec": {"Image": IMAGE}, "Placement": {"Constraints": ["node.labels.zone==lost"]}}
    for name, mode in (("redis", {"Replicated": {"Replicas": 1}}), ("report", {"ReplicatedJob": {}})):
        shop.engine.create_service(
            {"Name": f"shop_{name}", "Labels": labels, "TaskTemplate": template, "Mode": mode}
        )
    create(shop, "shop_idle", {}, 0)
    serve(OK)
    lost = {"zone": "use1-az4", "restore_zone": "use1-az1", "last_snapshot": age and shop.swarm.now - age}
    volumes = tuple(
        ReportedVolume(f"{stack}_data", services=(f"{stack}_redis",), **lost) for stack in ("blog", "shop")
    )
    shop.table.write(REPORT_ITEM, document=replace(shop.table.report(), volumes=volumes).to_json())

    headline, cause, advice, *_ = shop.run("status").stdout.splitlines()

    assert headline == "shop is serving, but redis is down"
    assert cause.startswith("  redis: ")
    assert data in advice and "`quorate cluster volume restore shop_data --zone use1-az1" in advice
    assert all(command.endswith("--cluster memory --region us-east-1") for command in advice.split("`")[1::2])
    (down,) = shop.run("status", "--json").document["application"]["down"]
    assert down["service"] == "shop_redis"


def report_warnings(shop, *warnings):
    report = replace(shop.table.report(), warnings=tuple(ReportedWarning(*warning) for warning in warnings))
    shop.table.write(REPORT_ITEM, document=report.to_json())


def test_a_down_service_is_shown_with_its_own_memory_kills(shop):
    for name in ("shop_web", "shop_worker"):
        create(shop, name, {}, 1, "exit 137;")
    shop.sleep(12)
    report_warnings(shop, ("out-of-memory", "shop_web", "service shop_web ran out of memory: 2 kills"))

    _, web, worker, *_ = shop.run("status").stdout.splitlines()

    assert web.startswith("  web: ") and "ran out of memory: 2 kills" in web
    assert worker.startswith("  worker: ") and "memory" not in worker


def test_cluster_commands_in_hints_select_the_applications_cluster(shop):
    overlay = shop.folder / "compose.quorate.yaml"
    document = json.loads(overlay.read_text())
    document["x-quorate"] |= {"cluster": "memory", "region": "us-east-1"}
    overlay.write_text(json.dumps(document))
    report_warnings(shop, ("out-of-memory", "a", "Run `quorate cluster advise a`"), ("skipped", "b", "b"))

    text = shop.run("status").stdout

    assert "`quorate cluster advise a --cluster memory --region us-east-1`" in text
    assert "`quorate cluster shell leader --cluster memory --region us-east-1 -- sudo " in text


def test_a_nodes_warning_selects_the_cluster_in_json_too(shop):
    report_warnings(shop, ("held", "a", "Run `quorate cluster advise a`"))

    text = shop.run("status", "--json").stdout

    assert "Run `quorate cluster advise a --cluster memory`" in text


def test_a_busy_router_shortens_the_period(shop, serve, monkeypatch):
    monkeypatch.setattr(recent_requests, "_LINES_PER_ROUTER", 2)
    monkeypatch.setattr(recent_requests, "stream_lines", read := Mock(wraps=recent_requests.stream_lines))
    serve(OK, OK, OK, ERROR)

    (route,) = shop.succeed("ps", "--json").document["failing_routes"]

    assert (route["failed"], route["total"]) == (2, 4) and route["seconds"] < 20
    assert [call.args[2] for call in read.call_args_list] == [3, 3]


def test_a_silent_router_is_reported_and_the_other_is_counted(shop, serve, monkeypatch):
    serve(ERROR)
    lost = next(task.id for task in shop.swarm.tasks if task.name.endswith("_router"))
    stream = EngineApi.stream

    def stream_unless_lost(api, path, *arguments):
        if lost in path:
            raise Silent("no data")
        return stream(api, path, *arguments)

    monkeypatch.setattr(EngineApi, "stream", stream_unless_lost)

    for command in ("ps", "status"):
        output = shop.succeed(command).output
        assert "1 of 1 request failed" in output and "1 of 2 routers did not respond" in output


def test_a_router_whose_log_trickles_is_given_up_and_the_other_is_counted(shop, serve, monkeypatch):
    serve(ERROR)
    lossy = next(task.id for task in shop.swarm.tasks if task.name.endswith("_router"))
    stream_lines, clock = recent_requests.stream_lines, [0.0]

    def trickle_if_lossy(api, path, *arguments):
        lines = list(stream_lines(api, path, *arguments))
        for line in lines * 100 if lossy in path else lines:
            clock[0] += 1
            yield line

    monkeypatch.setattr(recent_requests, "stream_lines", trickle_if_lossy)
    monkeypatch.setattr(recent_requests, "Deadline", partial(Deadline, clock=lambda: clock[0]))

    output = shop.succeed("status").output

    assert "1 of 1 request failed" in output and "1 of 2 routers did not respond" in output
    assert clock[0] < 10


@pytest.mark.parametrize("step", ["require_ssh", "_try_managers"])
def test_without_ssh_or_permission_status_still_shows_the_cluster(shop, monkeypatch, step):
    monkeypatch.setattr(leader_engine, step, Mock(side_effect=Failed("no access")))

    cluster = shop.succeed("cluster", "status").stdout
    cluster = cluster.replace("cluster services`", "cluster services --cluster memory`")
    assert shop.succeed("status").stdout == f"Whether shop is serving is unknown: no access\n\n{cluster}"


def test_status_abandons_a_login_that_hangs(shop, monkeypatch):
    finished = threading.Event()

    def hang(*_):
        finished.wait(60)
        raise Failed("too late")

    monkeypatch.setattr(leader_engine, "_try_managers", hang)
    monkeypatch.setattr(serving_reader, "_LEADER_SECONDS", 0.05)

    output = shop.succeed("status").stdout
    finished.set()

    assert output.startswith("Whether shop is serving is unknown: the login did not complete")


def test_status_does_not_log_in_when_no_leader_reports(shop, monkeypatch):
    monkeypatch.setattr(leader_engine, "_try_managers", log_in := Mock())
    shop.sleep(200)

    result = shop.run("status")

    assert (result.code, log_in.called) == (3, False)
    assert result.stdout.startswith("Whether shop is serving is unknown")
    assert result.stderr.startswith("quorate status: ")


def test_watching_logs_in_once(shop, serve, monkeypatch):
    serve()
    monkeypatch.setattr(leader_engine, "_try_managers", log_in := Mock(return_value=shop.tunnel))
    shop.on_sleep.append(Mock(side_effect=[None, KeyboardInterrupt]))

    assert shop.run("status", "--watch").stdout.count("shop is serving") == 2
    assert log_in.call_count == 1


def test_an_interrupted_stop_is_not_reported_as_complete(shop):
    for name in ("shop_web", "shop_worker"):
        create(shop, name, {}, 1)
    shop.sleep(10)

    def interrupt(_method, path):
        if "/services/" in path and path.endswith("/update"):
            raise KeyboardInterrupt

    shop.after_call.append(interrupt)
    assert shop.run("stop").code == 130
    shop.sleep(20)

    assert shop.succeed("status", "--json").document["application"]["verdict"] == "unknown"
    assert not shop.succeed("ps", "--json").document["stopped"]
    for command in ("status", "ps"):
        assert "is only partly stopped" in shop.succeed(command).stdout

    shop.after_call.clear()
    labels = {"com.docker.stack.namespace": "shop", "quorate.app.project": "ours"}
    spec = {"Name": "shop_db", "Labels": labels, "TaskTemplate": {"ContainerSpec": {"Image": "postgres:17"}}}
    shop.engine.create_service(spec | {"Mode": {"Replicated": {"Replicas": 1}}})
    shop.sleep(10)
    shop.succeed("stop")
    output = shop.succeed("ps").stdout
    assert "1/1" in output and "shop is stopped" in output
