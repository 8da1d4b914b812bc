"""The example `wordpress`: a site in front of a Galera cluster whose members find one another by DNS."""

from __future__ import annotations

import secrets
import xmlrpc.client
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

import pytest

from quorate_lab.lab import Lab

from ..docker_cli import docker, run_docker
from ..example_stacks import wait_running
from ..waiting import eventually
from .three_hosts import ThreeHosts, container_of

pytestmark = pytest.mark.part("stacks")

FRONT, DATABASE = "wordpress_wordpress", "wordpress_dbcluster"
CLIENT = ("mariadb", "--defaults-file=/etc/mysql/galera.cnf", "--batch", "--skip-column-names", "-e")
WAITING = "member: no other member answers"
Task = Mapping[str, Any]


@dataclass
class Blog:
    """The stack on a cluster, and the password of its site's administrator."""

    hosts: ThreeHosts
    image: str
    password: str

    @property
    def lab(self) -> Lab:
        return self.hosts.lab

    def deploy(self, members: int) -> list[Task]:
        """Deploy the stack, and return the database tasks once `members` of them are running."""
        variables = {"WORDPRESS_IMAGE": self.image, "DB_REPLICAS": members, "DB_ENDPOINT_MODE": "dnsrr"}
        self.hosts.deploy("wordpress", "wordpress/compose.yaml", **variables)
        return list(wait_running(self.hosts.engine, DATABASE, members))

    def log(self, task: Task) -> str:
        return self.hosts.at_task(task, "logs")

    def found(self, task: Task) -> None:
        self.hosts.at_task(task, "exec", "touch", "/tmp/first")

    def sql(self, task: Task, statement: str) -> str:
        return self.hosts.at_task(task, "exec", *CLIENT, statement)

    def state(self, task: Task) -> tuple[str, ...]:
        """Return a member's Galera status: whether it has quorum, its state, and the cluster size."""
        status = dict(line.partition("\t")[::2] for line in self.sql(task, "SHOW STATUS").splitlines())
        return tuple(
            status.get(f"wsrep_{key}", "")
            for key in ("cluster_status", "local_state_comment", "cluster_size")
        )

    def wait_synced(self, members: int) -> list[Task]:
        def poll() -> list[Task]:
            tasks = self.hosts.tasks(DATABASE)
            assert [self.state(task) for task in tasks] == members * [("Primary", "Synced", str(members))]
            return list(tasks)

        return eventually(poll)

    def request(self, path: str, *curl: str) -> str:
        command = ["curl", "--silent", "--show-error", "--fail", *curl, self.hosts.site.url(path=path)]
        result = self.hosts.site.client.run(command, timeout=120)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def install(self) -> None:
        """Fills in WordPress's own form."""
        eventually(lambda: self.request("/wp-admin/install.php"))
        form = {"weblog_title": "Example", "user_name": "admin", "admin_email": "admin@example.com"}
        form |= {"admin_password": self.password, "admin_password2": self.password}
        assert "Success!" in self.request("/wp-admin/install.php?step=2", "--data", urlencode(form))

    def post(self, title: str) -> None:
        post = {"post_title": title, "post_status": "publish"}
        call = xmlrpc.client.dumps((1, "admin", self.password, post), "wp.newPost")
        xmlrpc.client.loads(self.request("/xmlrpc.php", "-H", "Content-Type: text/xml", "--data", call))


@pytest.fixture
def blog(hosts: ThreeHosts) -> Iterator[Blog]:
    """Runs the ingress stack and makes the secrets. The example's own stack is left to the test."""
    image = hosts.lab.image("all")
    for name in ("password", "keys"):
        # The database's password goes into SQL.
        value = f"it's\\{secrets.token_hex()}\n"
        hosts.cluster("docker", "--", "secret", "create", f"wordpress-{name}", "-", stdin=value)
    hosts.deploy_ingress(image, INGRESS_BACKEND="wordpress")
    yield Blog(hosts, image, secrets.token_hex())


def test_wordpress_waits_for_its_database_and_posts_survive_scaling_it(blog: Blog):
    hosts = blog.hosts
    blog.deploy(0)
    fronts = wait_running(hosts.engine, FRONT, 2)

    def all_fronts_log(text: str) -> None:
        eventually(
            lambda: all(text in blog.log(task).splitlines()[-1] for task in fronts), retry_on=[IndexError]
        )

    all_fronts_log("the name is unknown")
    (first,) = blog.deploy(1)
    all_fronts_log("Connection refused")
    blog.found(first)
    all_fronts_log("front: serving")
    blog.install()
    blog.post("Written at one")
    titles = ["Written at one"]

    # WordPress redirects a request whose Host header has a port, even 80.
    with hosts.site.load(rate=1, headers={"Host": hosts.site.dns_name}, timeout=60) as load:
        for members in (2, 3, 2, 1):
            blog.deploy(members)
            tasks = blog.wait_synced(members)
            if members == 3:
                blog.post("Written at three")
                titles.append("Written at three")

            page = blog.request("/")
            assert [title for title in titles if title not in page] == []
            for task in tasks:
                stored = blog.sql(task, "SELECT post_title FROM wordpress.wp_posts").splitlines()
                assert set(titles) <= set(stored)

    assert load.tally().sent and not load.tally().failures, str(load.tally())
    assert hosts.task_ids(FRONT) == {task["ID"] for task in fronts}


def test_galera_bootstraps_only_when_told_to_and_rejects_writes_without_quorum(blog: Blog):
    hosts = blog.hosts
    tasks = blog.deploy(3)
    assert [blog.log(task).count("member: ") for task in tasks if WAITING in blog.log(task)] == [1, 1, 1]

    blog.found(tasks[1])
    blog.wait_synced(3)
    assert ["member: founding" in blog.log(task) for task in tasks] == [False, True, False]
    blog.install()
    blog.post("Before the loss")

    # The bootstrap member is one of the two lost. Their nodes accept no new tasks for now.
    third, *lost = tasks
    for task in lost:
        docker(hosts.engine, "node", "update", "--availability", "pause", task["NodeID"])
    kills = [(str(hosts.host_of(task).docker_host), "kill", container_of(task)) for task in lost]
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda arguments: docker(*arguments), kills))
    eventually(lambda: blog.state(third)[0] == "non-Primary")
    write = (container_of(third), *CLIENT, "DELETE FROM wordpress.wp_posts")
    assert (
        "WSREP has not yet prepared"
        in run_docker(str(hosts.host_of(third).docker_host), "exec", *write).stderr
    )
    assert hosts.site.client.get(hosts.site.url(), timeout=60)[0] == 500

    for task in lost:
        docker(hosts.engine, "node", "update", "--availability", "active", task["NodeID"])
    assert not any("member: founding" in blog.log(task) for task in blog.wait_synced(3))
    assert "Before the loss" in blog.request("/")

    # With all members gone, a task that has the data still waits for an operator.
    blog.deploy(0)
    with pytest.raises(AssertionError, match="pin-ambiguous"):
        blog.deploy(1)
    members = blog.deploy(3)
    assert all(blog.log(task).startswith(WAITING) and "founding" not in blog.log(task) for task in members)
    blog.found(members[0])
    eventually(lambda: "Before the loss" in blog.request("/"))
