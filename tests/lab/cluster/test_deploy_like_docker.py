"""`deploy` writes the same specs as `docker stack deploy`, and `--check` agrees with the engine."""

import json
import os
from contextlib import closing, nullcontext
from random import Random
from types import SimpleNamespace

import pytest

from quorate.client.access.leader_calls import LeaderCalls
from quorate.deploy.codes import FORCEABLE_PROBLEMS, PROBLEMS
from quorate.deploy.deploy_stack import ComposeFiles, StackDeploy
from quorate.deploy.deployment import Deployment
from quorate.deploy.plan.jobs import plan_jobs, protect_jobs
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.read.convert import convert
from quorate.errors import Failed
from quorate.swarm.retry import Deadline
from quorate.swarm.state.completion import run_to_completion
from quorate.swarm.state.stacks import StackState

from .. import debian_13, engine_api
from ..docker_cli import docker, run_docker
from ..waiting import eventually
from .deploy_lab import deploy_lab
from .generated_stacks import NOWHERE, generate_stack

pytestmark = pytest.mark.part("stacks")
KINDS = ("service", "config", "secret", "network")


class DirectDeployer:
    """Deploys the stack `shop` directly to the manager's socket."""

    def __init__(self, folder):
        user, self.image = deploy_lab()
        self.host, self.folder = user.shared.manager(), folder
        self.leader = LeaderCalls(lambda: nullcontext(SimpleNamespace(docker_host=self.host)), print)
        files = {"content": "one", "other": "two", "empty": "", "big": "x" * 2**20, "service.env": "E=$x\n"}
        for name, text in files.items():
            (folder / name).write_text(text)

    def write(self, document):
        path = self.folder / f"{len(list(self.folder.iterdir()))}.yaml"
        path.write_text(json.dumps({"version": "3.9", **document}))
        return str(path)

    def file(self, **changes):
        """Write one service, `app`. `top` has top-level keys, and `peer` is a second service."""
        top, peer = changes.pop("top", {}), changes.pop("peer", None)
        services = {
            name: {
                "image": self.image,
                **service,
                "deploy": {"placement": NOWHERE, **service.get("deploy", {})},
            }
            for name, service in {"app": changes, "peer": peer}.items()
            if service is not None
        }
        return self.write({"services": services, **top})

    def job(self, *files, prune=False, **options):
        source = ComposeFiles(files, None, **options)
        return StackDeploy(self.leader, "shop", source, prune, Deadline(120), print)

    def ours(self, *files, **options):
        self.job(*files, **options).run(lambda _: None)

    def plain(self, *files, stack="shop"):
        return run_docker(self.host, "stack", "deploy", *(f"--compose-file={file}" for file in files), stack)

    def listed(self, kind):
        found = engine_api.ask(self.host, f"/{kind}s", label=["com.docker.stack.namespace"])
        return {raw.get("Spec", raw)["Name"]: raw for raw in found}

    def specs(self):
        """Return everything but revisions, with names in place of IDs and with sorted references."""
        found = {name: raw for kind in KINDS for name, raw in self.listed(kind).items() if "." not in name}
        keys = ("Labels", "Attachable", "Internal")
        text = json.dumps({name: raw.get("Spec") or [raw[k] for k in keys] for name, raw in found.items()})
        for name, raw in found.items():
            text = text.replace(raw.get("ID") or raw["Id"], name)
        unordered = {"Configs", "Secrets"}
        return json.loads(
            text, object_hook=lambda o: {k: sorted(v, key=str) if k in unordered else v for k, v in o.items()}
        )

    def clean(self):
        def removed():
            found = [raw.get("Spec", raw)["Labels"] for kind in KINDS for raw in self.listed(kind).values()]
            if stacks := {labels["com.docker.stack.namespace"] for labels in found}:
                run_docker(self.host, "stack", "rm", *stacks)
            return not stacks

        eventually(removed)


@pytest.fixture
def swarm(tmp_path, monkeypatch):
    found = DirectDeployer(tmp_path)
    monkeypatch.setenv("PATH", f"{debian_13.cli_folder()}:{os.environ['PATH']}")
    monkeypatch.setattr(Deployment, "follow", lambda *_: None)  # No task is ever scheduled.
    with closing(found.leader):
        yield found
    found.clean()


@pytest.mark.parametrize("seed", range(12))
def test_quorate_deploy_writes_the_same_service_specs_as_docker_stack_deploy(swarm, seed):
    random = Random(seed)
    first, second = (swarm.write(generate_stack(random, swarm.image)) for _ in range(2))
    override = swarm.write({"services": {"job": {"user": "7"}}})
    steps, expected = [[first], [first], [second, override]], []
    for files in steps:
        result = swarm.plain(*files)
        assert result.returncode == 0, result.stderr
        expected.append(swarm.specs())
    # The documented differences: a job has no reservations and no inherited health check, and an autoscaled
    # service keeps its count.
    for specs in expected:
        specs["shop_job"]["TaskTemplate"] = run_to_completion(specs["shop_job"]["TaskTemplate"])
        specs["shop_job"]["TaskTemplate"]["Resources"].get("Reservations", {}).pop("MemoryBytes", None)
    count = max(int(specs["shop_scaled"]["Labels"]["quorate.scale.min"]) for specs in expected)
    expected[2]["shop_scaled"]["Mode"] = {"Replicated": {"Replicas": count}}
    swarm.clean()

    for files, specs in zip(steps, expected, strict=True):
        swarm.ours(*files)
        assert swarm.specs() == specs

    wanted = swarm.leader.ask(
        lambda engine: convert(engine, "shop", steps[-1], options=(), variables={}, meanwhile=lambda: None)
    )
    wanted = protect_jobs(wanted, StackState(), rollback=False)
    wanted = swarm.leader.ask(lambda engine: plan_jobs(engine, wanted, StackState(), rollback=False)).specs
    for name, raw in swarm.listed("service").items():
        assert not replaces_tasks(wanted.services[name], raw["Spec"], swarm.listed("network"))


def using(kind, **definition):
    return {f"{kind}s": ["x"], "top": {f"{kind}s": {"x": definition}}}


MESH = {"ports": ["8080:80"]}
HOST = {"ports": [{"target": 80, "published": 8080, "mode": "host"}]}
MESH_2 = {"ports": ["8081:80"]}


@pytest.mark.parametrize(
    ("code", "change", "before"),
    [
        ("invalid-service", {"deploy": {"resources": {"limits": {"memory": "1M"}}}}, {}),
        ("invalid-service", {"deploy": {"placement": {"constraints": ["node.role = manager"]}}}, {}),
        ("invalid-service", {"deploy": {"restart_policy": {"condition": "always"}}}, {}),
        ("invalid-service", {"deploy": {"mode": "global-job", "update_config": {"delay": "1s"}}}, {}),
        ("invalid-service", {**MESH, "deploy": {"endpoint_mode": "dnsrr"}}, {"shop": MESH}),
        ("invalid-service", {"ports": ["8080:80", "8080:81"]}, {}),
        ("invalid-service", {"volumes": ["/a:/x", "/b:/x"]}, {}),
        ("invalid-service", {"environment": {"PASSWORD": "{{hunter2"}}, {}),
        ("conversion", {"volumes": ["undefined:/x"]}, {}),
        ("conversion", using("config", file="absent"), {}),
        ("mode-changed", {"deploy": {"mode": "global"}}, {"shop": {}}),
        *((f"missing-{kind}", using(kind, external=True), {}) for kind in KINDS[1:]),
        ("invalid-network", using("network", external=True, name="ingress"), {}),
        ("invalid-network", using("network", driver="bridge"), {}),
        ("invalid-network", using("network", name="a.b"), {}),
        ("invalid-network", using("network", ipam={"config": [{"subnet": "10.1.0.0"}]}), {}),
        ("name-in-use", using("network", name="blog_default"), {"blog": {}}),
        ("invalid-name", using("secret", file="content", name="x" * 65), {}),
        ("invalid-size", using("secret", file="empty"), {}),
        ("invalid-size", using("config", file="big"), {}),
        *(
            (code, using(kind, file=file), {"shop": using(kind, file="content")})
            for kind in ("config", "secret")
            for code, file in (("content-changed", "other"), (None, "content"))
        ),
        ("port-in-use", MESH, {"blog": MESH}),
        ("port-in-use", HOST, {"blog": MESH}),
        ("port-in-use", {**MESH, "peer": HOST}, {}),
        ("port-in-use", {**MESH, "peer": MESH_2}, {"shop": {**MESH_2, "peer": MESH}}),
        (None, HOST, {"blog": HOST}),
        (None, {"ports": ["8080:80/udp"]}, {"blog": MESH}),
        (None, using("network", external=True, name="host"), {}),
        (None, using("network", external=True, name="blog_default"), {"blog": {}}),
    ],
)
def test_deploy_check_writes_nothing_and_predicts_what_the_engine_rejects(swarm, code, change, before):
    for stack, settings in before.items():
        assert swarm.plain(swarm.file(**settings), stack=stack).returncode == 0
    file, state = swarm.file(**change), (swarm.specs(), swarm.listed("secret"))
    job = swarm.job(file)

    with pytest.raises(Failed) if code == "conversion" else nullcontext():
        job.check()
        rejections = PROBLEMS - FORCEABLE_PROBLEMS  # The engine accepts tasks that it cannot schedule.
        problems = [finding.code for finding in job.outcome.preview.findings if finding.code in rejections]
        assert problems == ([code] if code else [])

    assert "hunter2" not in repr(job.outcome)
    assert (swarm.specs(), swarm.listed("secret")) == state
    assert (swarm.plain(file).returncode == 0) == (code is None)


def test_a_published_port_can_move_between_services_in_one_deployment(swarm):
    swarm.ours(swarm.file(peer=MESH))
    swarm.ours(swarm.file(**MESH, peer={}))
    swarm.ours(swarm.file(peer=MESH))
    swarm.ours(swarm.file(**MESH), prune=True)
    (service,) = swarm.listed("service").values()
    assert service["Spec"]["EndpointSpec"]["Ports"][0]["PublishedPort"] == 8080


def test_a_stack_revision_that_uses_the_host_network_can_be_rolled_back_to(swarm):
    swarm.ours(swarm.file(**using("network", external=True, name="host")))
    first = swarm.specs()["shop_app"]
    swarm.ours(swarm.file())
    StackDeploy(swarm.leader, "shop", 1, False, Deadline(60), print).run(lambda _: None)
    assert swarm.specs()["shop_app"] == first


def test_deploy_prune_removes_only_secret_versions_that_no_revision_uses(swarm):
    names = []
    for content in ("content", "other", "service.env"):
        file = swarm.file(**using("secret", file=content, name="x" * 64))
        swarm.ours(file, content_names=True, prune=True)
        names += swarm.listed("secret").keys() - set(names)
    docker(swarm.host, "config", "rm", "quorate-revision.shop.1")
    swarm.ours(file, content_names=True)
    assert len(swarm.listed("secret")) == 3
    swarm.ours(file, content_names=True, prune=True)
    assert swarm.listed("secret").keys() == set(names[1:])

    swarm.clean()
    swarm.ours(file, content_names=True)
    assert swarm.listed("secret").keys().isdisjoint(names), "a name must not be computable from the content"
