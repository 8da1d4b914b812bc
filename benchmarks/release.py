"""Compare `quorate deploy` of changed source with `bake --push`, `docker stack deploy` and the same wait.

The script is already logged in, so Quorate's startup, AWS calls and SSH login count in full. On a free link
it uses the manager's socket. Both update a routed service start-first, under ten requests a second.

QUORATE_BENCH_ASSETS=true also gives Quorate's service the label `quorate.assets`.
"""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from itertools import count
from pathlib import Path
from unittest import mock

from tests.lab.project_steps import merge

from deploy import wait_for_convergence
from lab_swarm import CLUSTER, ONE_NODE, until
from pairs import Figure, paired
from quorate.client.access.leader_engine import leader_engine
from quorate.client.docker_config import BUILD_HOST_VARIABLE, copy_config
from quorate.client.request_table import RequestTable
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import SwarmService
from quorate_lab.clients import REGION
from quorate_lab.docker_tools import docker_tools
from quorate_lab.hosts.engines import ENGINE_VARIABLE, IMAGE_ENGINE
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.outside.steady_load import SteadyLoad
from quorate_lab.session_plugin import DELAY_VARIABLE, RATE_VARIABLE

COMMAND = Path(__file__).resolve().parents[1] / ".venv/bin/quorate"
Link = Mapping[str, str]
SLOW: Link = {DELAY_VARIABLE: "80", RATE_VARIABLE: "700000"}
FREE: Link = {DELAY_VARIABLE: "0", RATE_VARIABLE: "0"}
RUNS = 5
SERVED_TARGETS = {"free link": 1.0, "slow link": 1.5}
LISTENER = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "*.example.com"}
CONFIG = {**ONE_NODE, "quorate:ecr": "true", "quorate:ingress": json.dumps([LISTENER])}
DOCKERFILE = """\
FROM busybox
COPY index.html /www/
HEALTHCHECK --interval=2s CMD ["/bin/busybox", "wget", "-qO-", "http://127.0.0.1:8000/"]
CMD ["/bin/busybox", "sh", "-c", "trap 'exit 0' TERM; /bin/busybox httpd -f -p 8000 -h /www & wait"]
"""
"""The server exits at once, but not by SIGKILL, which `quorate.finish-requests` cannot delay."""
WEB = {"web": {"build": ".", "ports": ["8000:8000"]}}
MIGRATED = {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}
MIGRATE = ["/bin/busybox", "true"]
THREE_SERVICES = {
    "migrate": {"build": ".", "command": MIGRATE},
    "web": WEB["web"] | MIGRATED,
    "worker": {"build": ".", **MIGRATED},
}


def figures() -> Iterator[Figure]:
    has_assets = os.environ.get("QUORATE_BENCH_ASSETS") == "true"
    with tempfile.TemporaryDirectory(prefix="qd-") as folder, tempfile.TemporaryDirectory() as home:
        lab = Lab(folder)
        try:
            with mock.patch.dict(os.environ, {ENGINE_VARIABLE: IMAGE_ENGINE}):
                lab.up(cluster_config(has_efs=has_assets))
            lab.image("library/busybox")
            yield from measure(lab, Path(home), RUNS, has_assets=has_assets)
        finally:
            lab.down()


def cluster_config(*, has_efs: bool) -> dict[str, str]:
    return CONFIG | {"quorate:efs": json.dumps(has_efs)}


class Application:
    """A repository after `quorate init`."""

    def __init__(self, lab: Lab, root: Path) -> None:
        self.lab, self.root, self.stack, self._versions = lab, root, root.name, count(1)
        self.host = next(str(host.docker_host) for host in lab.hosts() if host.role == "manager")
        self.environment = {**os.environ, **lab.environment(), **docker_tools(lab.directory)}
        self.environment["QUORATE_LAB_OFFLINE"] = "1"  # Use the script's builder, not this machine's Docker.
        root.mkdir()
        (root / "Dockerfile").write_text(DOCKERFILE)
        (root / "index.html").write_text("0")
        self.define(WEB)
        self.run(FREE, COMMAND, "init", ".", "--cluster", CLUSTER, "--region", REGION)

    def define(self, services: Mapping[str, object]) -> None:
        self.services = services
        (self.root / "compose.yaml").write_text(json.dumps({"services": services}))

    def add_assets(self) -> None:
        labels = ["services", "web", "deploy", "labels"]
        merge(self.root / "compose.quorate.yaml", labels, {"quorate.assets": "/www"})

    def run(self, link: Link, *argv: str | Path) -> float:
        start, environment = time.perf_counter(), {**self.environment, **link}
        result = subprocess.run(argv, cwd=self.root, env=environment, capture_output=True, check=False)
        assert result.returncode == 0, (result.stdout + result.stderr).decode()
        return time.perf_counter() - start

    def steady_load(self) -> SteadyLoad:
        acm = self.lab.aws.client("acm")
        arn = acm.list_certificates()["CertificateSummaryList"][0]["CertificateArn"]
        certificate = acm.get_certificate(CertificateArn=arn)["Certificate"]
        client, url = OutsideClient(self.lab.names), f"https://{self.stack}.example.com/"
        return SteadyLoad(client, url, 10, certificates=certificate)

    def release(self, link: Link) -> tuple[float, float]:
        return self._timed(partial(self.run, link, COMMAND, "deploy"))

    def release_with_docker(self, link: Link) -> tuple[float, float]:
        with self._logged_in_script(link) as script:
            return self._timed(script)

    def repeat_with_docker(self, link: Link) -> float:
        """Run the script again, with the same source and tag."""
        with self._logged_in_script(link) as script:
            start = time.perf_counter()
            script()
            return time.perf_counter() - start

    @contextmanager
    def _logged_in_script(self, link: Link) -> Iterator[Callable[[], None]]:
        with mock.patch.dict(os.environ, {**self.environment, **link}), ExitStack() as opened:
            host = self.host
            if link is SLOW:
                host = opened.enter_context(leader_engine(RequestTable(CLUSTER, REGION))).docker_host
            engine = opened.enter_context(closing(StackEngine(host, 30)))
            web = engine.service(f"{self.stack}_web")
            assert web is not None
            login = self.lab.aws.client("ecr").get_authorization_token()["authorizationData"][0]
            with copy_config(self.root.parent / "docker") as settings:
                auths = {web.image.partition("/")[0]: {"auth": login["authorizationToken"]}}
                settings |= {"auths": auths, "credsStore": ""}
            yield partial(self._script, host, engine, web)

    def _script(self, host: str, engine: StackEngine, web: SwarmService) -> None:
        docker = partial(self.run, {}, "docker", "--config", self.root.parent / "docker", "--host")
        version = (self.root / "index.html").read_text()
        image = f"{web.image.partition('@')[0].partition(':')[0]}:{version}"

        def write(**services: object) -> None:
            networks = {"default": {}, "quorate-edge": {"external": True}}
            (self.root / "stack.yaml").write_text(json.dumps({"services": services, "networks": networks}))

        def deploy(**services: object) -> None:
            write(**services)
            docker(
                host, "stack", "deploy", "--with-registry-auth", "--compose-file", "stack.yaml", self.stack
            )

        def service(**settings: object) -> dict[str, object]:
            return {"image": image, "deploy": {"endpoint_mode": "dnsrr", **settings}}

        def has_migrated() -> bool:
            state = engine.stack(self.stack)
            return any(task.state == "complete" and task.id not in state.outdated for task in state.tasks)

        write(web={"build": ".", "image": image})
        docker(self.environment[BUILD_HOST_VARIABLE], "buildx", "bake", "-f", "stack.yaml", "--push")
        route = {key: web.labels[key] for key in ("quorate.host", "quorate.port")}
        servers = {"web": service(labels=route, update_config={"order": "start-first"})}
        servers["web"]["networks"] = ["default", "quorate-edge"]
        if "migrate" in self.services:
            once = service(restart_policy={"condition": "none"}, update_config={"failure_action": "continue"})
            deploy(migrate=once | {"command": MIGRATE, "healthcheck": {"disable": True}})
            until(has_migrated)
            servers["worker"] = service()
        deploy(**servers)
        wait_for_convergence(engine, self.stack)

    def _timed(self, release: Callable[[], object]) -> tuple[float, float]:
        """Change the page. Return the seconds until the release has ended, and until the page was served."""
        (self.root / "index.html").write_text(page := str(next(self._versions)))
        with self.steady_load() as load, ThreadPoolExecutor() as pool:
            start, running = time.perf_counter(), pool.submit(release)
            until(lambda: page in load.tally().answers or running.done())
            served = time.perf_counter() - start
            running.result()
            ended = time.perf_counter() - start
        assert page in load.tally().answers and not load.tally().failures, str(load.tally())
        return ended, served


def measure(lab: Lab, home: Path, runs: int, *, has_assets: bool = False) -> Iterator[Figure]:
    ours, plain = Application(lab, home / "ours"), Application(lab, home / "plain")
    if has_assets:
        ours.add_assets()
    ours.run(FREE, COMMAND, "deploy")
    plain.run(FREE, COMMAND, "deploy")  # The script's stack needs a registry and a route.
    # The script drops that route's other labels, so the next release of any stack updates the shared router.
    plain.release_with_docker(FREE)
    ours.release(FREE)
    links = {"free link": FREE, "slow link": SLOW}

    def releases(link: Link) -> list[tuple[float, ...]]:
        return [
            *zip(*((*ours.release(link), *plain.release_with_docker(link)) for _ in range(runs)), strict=True)
        ]

    for name, link in links.items():
        ended, served, script_ended, script_served = releases(link)
        yield Figure(f"The whole command / the script, {name}", ended, script_ended, 0.9)
        target = SERVED_TARGETS[name]
        yield Figure(f"Until the new version serves / the script, {name}", served, script_served, target)
        deploy = partial(ours.run, link, COMMAND, "deploy")
        script = partial(plain.repeat_with_docker, link)
        yield paired(f"A deployment that changes nothing / the script, {name}", None, deploy, script, runs)
    ours.define(THREE_SERVICES)
    plain.define(THREE_SERVICES)
    ours.release(FREE)
    plain.release_with_docker(FREE)
    for name, link in links.items():
        ended, _, script_ended, _ = releases(link)
        yield Figure(f"Web, worker and migration / the script, {name}", ended, script_ended, 1)
