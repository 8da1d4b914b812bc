"""An application's everyday commands on real engines, as a user who has only `operatorPolicy`."""

import io
import json
import os
import pty
import random
import signal
import subprocess
import sys
import tarfile
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from quorate_lab.hosts.node_programs import static_busybox
from quorate_lab.hosts.registry import ADDRESS, push_rootfs
from quorate_lab.lab import Lab

from .. import debian_13, engine_api
from ..cluster.conftest import Witness, folder
from ..cluster.deploying import PINNED
from ..cluster.ecr_services import Ecr
from ..cluster.operator_user import CLUSTER, OperatorUser, operator_of
from ..cluster.role_cluster import ROLES
from ..waiting import eventually

pytestmark = [pytest.mark.part("applications"), pytest.mark.timeout(900)]
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:managersSchedulable": "true",
    "quorate:workers": json.dumps([{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}]),
    "quorate:serviceRoles": json.dumps(ROLES),
    **{f"quorate:{key}": "true" for key in ("ecr", "pinVolumes", "durableVolumes")},
}
QUORATE = ["env", "--default-signal=INT", Path(sys.executable).with_name("quorate")]
SERVE = 'echo "started $$VERSION"; exec sleep 9999'


@dataclass
class Shop:
    user: OperatorUser
    root: Path
    document: dict

    @contextmanager
    def start(self, *arguments, **streams):
        environment = self.user.environment
        environment["PATH"] = f"{debian_13.cli_folder()}:{environment['PATH']}"
        streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE) | streams
        with subprocess.Popen([*QUORATE, *arguments], cwd=self.root, env=environment, **streams) as process:
            try:
                yield process
            finally:
                process.kill()

    def run(self, *arguments, stdin=b"", code=0):
        """Return the standard output, or the standard error of a command that must fail."""
        with self.start(*arguments) as process:
            stdout, stderr = process.communicate(stdin, timeout=300)
        assert process.returncode == code, (stdout[-2000:] + stderr).decode(errors="replace")
        return stderr.decode() if code else stdout

    def json(self, *arguments):
        return json.loads(self.run(*arguments, "--json"))

    def write(self, project="mine"):
        (self.root / "compose.yaml").write_text(json.dumps(self.document))
        settings = {"cluster": CLUSTER, "stack": "shop", "project": project, "rules": 2}
        (self.root / "compose.quorate.yaml").write_text(json.dumps({"x-quorate": settings}))

    def deploy(self):
        self.write()
        return self.json(*DEPLOY)

    def ask(self, path, **filters):
        return engine_api.ask(self.user.shared.manager(), path, **filters)

    def tasks(self, name):
        tasks = self.ask("/tasks", service=[f"shop_{name}"])
        return {task["ID"] for task in tasks if name == "migrate" or task["DesiredState"] == "running"}

    def one_offs(self):
        runs = self.ask("/services", label=["quorate.job.name"])
        return [run for run in runs if run["Spec"]["Labels"]["quorate.job.name"] != "shop_report"]


DEPLOY = ("cluster", "deploy", "shop", "compose.yaml", "--cluster", CLUSTER)


def push_image_without_shell(witness):
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w", dereference=True) as archive:
        archive.add(static_busybox(), "echo")
    content.seek(0)
    push_rootfs(witness.manager(), content, "bare", "latest", ['ENTRYPOINT ["/echo", "entry"]', "USER 99"])
    return f"{ADDRESS}/bare:latest"


def compose_document(witness):
    image = witness.lab.image()

    def service(script=SERVE, labels=None, deploy=None, **settings):
        labels = {"quorate.app.project": "mine", **(labels or {})}
        deploy = {"endpoint_mode": "dnsrr", "labels": labels, **(deploy or {})}
        return {
            "image": image,
            "command": ["sh", "-c", script],
            "stop_grace_period": "1ms",
            "deploy": deploy,
            **settings,
        }

    services = {
        "web": service(
            labels={"quorate.aws-role": next(iter(ROLES))},
            environment={"VERSION": "1"},
            secrets=["token"],
            depends_on={"migrate": {"condition": "service_completed_successfully"}},
        ),
        "files": service(f"test ! -e /data/crash || exit 1; {SERVE}", PINNED, volumes=["media:/data"]),
        "db": service(volumes=["data:/data"]),
        "migrate": service("echo migrated", deploy={"restart_policy": {"condition": "none"}}),
        "report": service("echo reported", {"quorate.job.schedule": "0 3 1 6 *"}, {"mode": "replicated-job"}),
        "bare": service(image=push_image_without_shell(witness), deploy={"replicas": 0}),
        "private": service(image=Ecr(witness, 3600).image("private"), deploy={"replicas": 0}),
    }
    volumes = {"media": {}, "data": {"driver": "quorate-ebs", "driver_opts": {"size": "1"}}}
    return {"services": services, "volumes": volumes, "secrets": {"token": {"file": "token"}}}


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        witness = Witness(lab)
        with operator_of(witness, lab.deploy(CONFIG)["operatorPolicy"]) as user:
            shop = Shop(user, tmp_path_factory.mktemp("shop"), compose_document(witness))
            (shop.root / "token").write_text("sesame")
            shop.deploy()
            yield shop


def test_ps_and_logs_use_the_names_in_the_compose_file(shop):
    assert {row["service"] for row in shop.json("ps")["services"]} == set(shop.document["services"])
    assert shop.run("ps", "web").splitlines()[1].split()[:3] == [b"web", b"running", b"1/1"]
    lines = shop.json("logs")["lines"]
    assert [line["text"] for line in lines if line["service"] in {"web", "migrate"}] == [
        "migrated",
        "started 1",
    ]
    assert shop.json("logs", "--tail", "2")["lines"] == lines[-2:]
    assert "`quorate logs bare`" in shop.run("exec", "bare", code=1)


def test_logs_follows_servers_and_the_run_of_a_job(shop):
    with shop.start("logs", "--follow", "--tail", "1", "--raw") as logs:
        assert logs.stdout.readline()
        shop.run("exec", "db", "--", "sh", "-c", "echo later >/proc/1/fd/1")
        assert shop.run("run", "report") == b"reported\n"
        assert [logs.stdout.readline() for _ in range(2)] == [b"later\n", b"reported\n"]
        logs.send_signal(signal.SIGINT)
        assert logs.wait(60) == 130
        assert [line for line in logs.stderr if b"  --- task " not in line] == []


@pytest.mark.parametrize("command", ["exec", "run"])
def test_bytes_and_the_exit_code_pass_through(shop, command):
    dump = random.Random(1).randbytes(3_000_000)
    assert shop.run(command, "web", "--", "cat", stdin=dump) == dump
    assert shop.run(command, "web", "--", "sh", "-c", "echo broken >&2; exit 42", code=42).endswith(
        "broken\n"
    )
    assert not shop.one_offs()


def test_run_has_a_terminal_and_the_variables_secrets_and_role(shop):
    script = (
        'test -t 0 && echo "$VERSION $(cat /run/secrets/token)" && busybox wget -qO- --header '
        '"Authorization: $AWS_CONTAINER_AUTHORIZATION_TOKEN" $AWS_CONTAINER_CREDENTIALS_FULL_URI'
    )
    screen, terminal = pty.openpty()
    with shop.start("run", "web", "--", "sh", "-c", script, stdin=terminal, stdout=terminal) as process:
        assert process.wait(200) == 0, process.stderr.read()
    shown = os.read(screen, 10_000)
    os.close(screen)
    os.close(terminal)
    assert shown.startswith(b"1 sesame") and b"AccessKeyId" in shown


def test_run_pulls_a_private_image_and_needs_no_shell(shop):
    assert shop.run("run", "private", "--", "echo", "pulled") == b"pulled\n"
    assert shop.run("run", "bare", "--", "a  $b") == b"entry a  $b\n"


@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGKILL])
def test_run_gets_no_traffic_and_ends_with_its_client(shop, ending):
    script = "busybox nslookup -type=a web. | grep -c '^Name'; sleep 9999"
    with shop.start("run", "web", "--", "sh", "-c", script) as process:
        assert process.stdout.readline() == b"1\n"
        if ending == signal.SIGKILL:
            assert shop.deploy()["revision"] == 1
        assert shop.one_offs() and process.poll() is None
        process.send_signal(ending)
        eventually(lambda: not shop.one_offs())
    for engine in shop.user.shared.engines():
        eventually(lambda e=engine: "web-run-" not in shop.user.shared.docker(e, "ps", "--all"))


def test_run_reads_the_volume_of_a_crashing_service_and_writes_once_it_is_stopped(shop):
    shop.run("exec", "files", "--", "sh", "-c", "echo cause >/data/crash")
    assert "`quorate logs files`" in shop.run("restart", "files", code=1)
    error = shop.run("run", "files", "--", "sh", "-c", "cat /data/crash >&2; echo >/data/crash", code=1)
    assert "cause\n" in error and "Read-only file system" in error
    assert "--no-volumes" in shop.run("run", "db", "--", "true", code=1)
    assert "volume-replicas" in shop.run("scale", "db=2", code=1)

    shop.run("scale", "files=0", "db=0")
    shop.run("run", "files", "--", "busybox", "rm", "/data/crash")
    shop.run("run", "db", "--", "sh", "-c", "echo repaired >/data/state")
    shop.run("scale", "files=1", "db=1")

    assert shop.run("exec", "db", "--", "cat", "/data/state") == b"repaired\n"


def test_restarts_and_scaled_counts_are_not_releases(shop):
    web = shop.document["services"]["web"]
    web["environment"]["VERSION"] = "2"
    former = shop.deploy()["former_revision"]
    before = {name: shop.tasks(name) for name in ("web", "db", "migrate")}

    shop.run("restart")
    shop.run("scale", "web=2")

    after = {name: shop.tasks(name) for name in before}
    assert [name for name in before if before[name] & after[name]] == ["migrate"]
    repeated = shop.deploy()
    assert {change["action"] for change in repeated["changes"]} == {"unchanged"}
    assert (repeated["former_revision"], shop.tasks("web")) == (former, after["web"])
    shop.run("cluster", "deploy", "shop", "--revision", str(former), "--cluster", CLUSTER)
    assert shop.run("exec", "web", "--task", "2", "--", "sh", "-c", "echo $VERSION") == b"1\n"
    assert shop.tasks("db") == after["db"]
    assert set() < shop.tasks("migrate") <= before["migrate"]
    web["deploy"]["replicas"] = 3
    shop.deploy()
    assert len(shop.tasks("web")) == 3


def test_remove_waits_for_a_migration_and_the_next_deployment_finds_the_data(shop):
    for name in ("files", "db"):
        shop.run("exec", name, "--", "sh", "-c", "cat >/data/kept", stdin=name.encode())
    assert "--yes" in shop.run("remove", code=1)
    shop.write(project="theirs")
    assert "belongs to project mine" in shop.run("remove", "--yes", code=1)
    migration = shop.document["services"]["migrate"]["command"]
    migration[-1] = "until test -e /tmp/done; do sleep 1; done"
    shop.write()
    with shop.start(*DEPLOY) as deployment:
        eventually(
            lambda: any(
                t["Status"]["State"] == "running" for t in shop.ask("/tasks", service=["shop_migrate"])
            )
        )
        assert "another deployment" in shop.run("scale", "web=1", "--timeout", "5s", code=1)
        deployment.send_signal(signal.SIGINT)
        deployment.wait(60)
    assert "shop_migrate to finish" in shop.run("remove", "--yes", "--timeout", "3s", code=1)
    shop.run("exec", "migrate", "--", "sh", "-c", "echo >/tmp/done")

    assert shop.json("remove", "--yes")["kept_volumes"] == ["shop_data", "shop_media"]

    for path in ("/services", "/configs", "/secrets", "/networks"):
        eventually(lambda path=path: not shop.ask(path, label=["com.docker.stack.namespace=shop"]))
    assert shop.run("remove") == b"shop has no services\n"
    migration[-1] = "true"
    shop.deploy()
    for name in ("files", "db"):
        assert shop.run("exec", name, "--", "cat", "/data/kept") == name.encode()
