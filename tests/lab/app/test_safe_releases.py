"""httpbin, a public Flask application, is released in good and bad ways without a failed request."""

import json
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import replace

import pytest

from quorate.deploy.probe_terms import terms_of, with_terms
from quorate.swarm.docker.stack_client import StackEngine
from quorate_lab.lab import Lab

from ..cluster.conftest import folder
from ..cluster.operator_user import REPOSITORY
from ..waiting import eventually
from .base_images import push_base_images
from .conftest import CONFIG

OWN_CHECK = {"test": "busybox nc 127.0.0.1 8000 -e true", "interval": "2s", "retries": 5}


class Httpbin:
    def __init__(self, developer, replicas):
        self.developer, self.replicas, self.name, self.number = developer, replicas, "web", 0
        self.url = f"https://{developer.stack}.example.com"
        push_base_images(developer.lab)
        self.write()
        developer.init()
        self.deploy()
        eventually(lambda: developer.get(self.url))

    def write(self, options="", bind="0.0.0.0", delay=0, **keys):
        self.number += 1
        script = f"sleep {delay}; exec gunicorn --bind {bind}:8000 --threads 8 {options} httpbin:app"
        deploy = {"replicas": self.replicas, "labels": {"quorate.port": "8000"}}
        web = {"build": ".", "command": ["sh", "-c", script], "hostname": "site", "deploy": deploy, **keys}
        dockerfile = f"FROM python:3.11-slim\nVOLUME /etc/app\nENV RELEASE={self.number}\n"
        web["security_opt"] = ["no-new-privileges:true"]
        # Each later release would be refused if this volume counted as data.
        web["volumes"] = ["./app.cfg:/etc/app/app.cfg:ro"]
        self.developer.write({"app.cfg": "a=1"})
        self.developer.write({"Dockerfile": dockerfile, "compose.yaml": {"services": {self.name: web}}})

    def deploy(self, *options, code=0):
        return self.developer.quorate("deploy", *options, code=code).stderr

    def tasks(self, state):
        tasks = self.developer.tasks()
        return {t["ID"] for t in tasks if (t["Status"]["State"], t["DesiredState"]) == (state, "running")}

    def interrupt(self, number):
        command = [REPOSITORY / ".venv/bin/quorate", "deploy"]
        with subprocess.Popen(command, cwd=self.developer.root, env=self.developer.environment) as process:
            while not self.tasks("starting"):
                assert process.poll() is None
                time.sleep(0.25)
            process.send_signal(number)

    def release_interrupted(self):
        old = self.tasks("running")
        self.write(delay=15)
        self.interrupt(signal.SIGTERM)
        self.deploy()
        assert len(self.tasks("running") - old) == self.replicas

    def release_broken(self, *options, **keys):
        """Return the error, after checking that the same tasks still serve."""
        serving = self.tasks("running")
        self.write(*options, **keys)
        error = self.deploy(code=1).splitlines()[-1]
        assert self.tasks("running") == serving
        # On its way to `complete`, a task is briefly `running`, which can stop its predecessor.
        assert "complete" not in {task["Status"]["State"] for task in self.developer.tasks()}
        assert "its health check failed" in error
        return error

    def release_refusing(self):
        assert "returns 400" in self.release_broken("--limit-request-line 5", healthcheck=OWN_CHECK)

    @contextmanager
    def without_failed_requests(self):
        with self.developer.steady_requests(f"{self.url}/robots.txt", rate=5) as load:
            yield
        print(load.tally())
        assert not load.tally().failures, str(load.tally())


def test_an_interrupted_release_and_one_that_answers_400_drop_no_request(developer):
    site = Httpbin(developer, replicas=1)
    with site.without_failed_requests():
        site.release_interrupted()
        site.release_refusing()

    *_, failed, restored = json.loads(developer.quorate("history", "--json").stdout)["revisions"]
    assert (failed["result"], restored["result"]) == ("failed", "good")
    assert 1 < restored["restores"] < failed["revision"]
    assert "would restore revision 1" in developer.quorate("rollback", "--check").stdout

    serving = site.tasks("running")
    site.write(delay=15)  # Only the Dockerfile differs from the running release.
    assert "setting-reverted" not in developer.quorate("deploy", "--no-build").stdout
    assert site.tasks("running") == serving
    status = developer.quorate("exec", "web", "--", "busybox", "cat", "/proc/self/status").stdout
    assert "NoNewPrivs:\t1" in status


@pytest.mark.part("applications")
@pytest.mark.timeout(1800)
class TestThreeNodes:
    @pytest.fixture(scope="class")
    @classmethod
    def https_lab(cls):
        """The leader runs no proxy, so the verdict needs a login to a worker."""
        workers = [{"name": "general", "min": 2, "max": 2, "instanceTypes": ["t3.small"]}]
        config = {"quorate:workers": json.dumps(workers), "quorate:managersSchedulable": "false"}
        with folder() as directory:
            lab = Lab(directory)
            lab.up(CONFIG | config, patience=600)
            lab.image("library/busybox")
            yield lab

    def test_no_kind_of_release_drops_a_request(self, developer):
        site = Httpbin(developer, replicas=2)
        with site.without_failed_requests():
            self.release_during_long_requests(site)
            site.release_interrupted()
            site.name = "app"
            site.write(delay=5)
            site.deploy()
            assert len(site.tasks("running")) == 2
            error = site.release_broken(bind="127.0.0.1", healthcheck=OWN_CHECK)
            assert "the router cannot connect to" in error and "127.0.0.2" not in error
            site.release_refusing()
            assert "gets no response" in site.release_broken("--workers 0", healthcheck=OWN_CHECK)
            self.expire_a_bad_release(site)

    def release_during_long_requests(self, site):
        site.write()
        with ThreadPoolExecutor(8) as pool:
            release, responses = pool.submit(site.deploy), []
            while not release.done():
                responses.append(
                    pool.submit(site.developer.get, f"{site.url}/drip?delay=25&duration=0&numbytes=3")
                )
                time.sleep(5)
        assert "warning" not in release.result()
        assert {response.result() for response in responses} == {"***"}

    def expire_a_bad_release(self, site):
        """Docker's DNS must show its probe that the earlier tasks still serve."""
        site.write("--limit-request-line 5")
        site.interrupt(signal.SIGKILL)
        with closing(StackEngine(site.developer.engine)) as engine:
            live, serving = engine.service(f"{site.developer.stack}_app"), site.tasks("running")
            engine.write_service(live, with_terms(live.spec, replace(terms_of(live.spec), expires=0)), "")
        eventually(lambda: len(site.tasks("starting")) == 2)
        time.sleep(15)
        assert site.tasks("running") == serving

    def test_staging_has_its_own_names_and_a_seed_runs_once(self, developer):
        script = "mkdir /www; echo ${COMPOSE_PROJECT_NAME} >/www/index.html; exec httpd -f -p 8000 -h /www"
        web = {"image": "busybox", "command": ["sh", "-c", script], "init": True, "hostname": "api"}
        web["deploy"] = {"labels": {"quorate.port": "8000"}}
        developer.write(
            {
                "compose.yaml": {
                    "services": {"web": web, "seed": {"image": "busybox", "command": "echo seeded"}}
                }
            }
        )
        developer.init()
        developer.quorate("deploy")
        developer.quorate("deploy", "--env", "staging")
        tasks = {task["ID"] for task in developer.tasks()}

        assert "will be" not in developer.quorate("deploy").stdout

        calls = r"printf 'GET / HTTP/1.0\r\n\r\n' | nc api 8000 | busybox tail -n 1;" * 20
        assert (
            developer.quorate("exec", "web", "--", "sh", "-c", calls).stdout.split() == [developer.stack] * 20
        )
        assert developer.quorate("logs", "seed", "--raw").stdout == "seeded\n"
        assert {task["ID"] for task in developer.tasks()} <= tasks
