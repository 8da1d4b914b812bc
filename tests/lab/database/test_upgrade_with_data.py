"""A released cluster with RDS, EFS and stored variables is upgraded as the manual says, under steady writes.

Each upload inserts a row and writes a file, and its download needs both. The lab's engine stands in for the
Pulumi CLI, so the project has no `.venv` to update. The AMIs are registered without Packer.
"""

import base64
import http.client
import json
import re
from contextlib import contextmanager, redirect_stdout, suppress
from dataclasses import dataclass, field, replace

import pytest

from quorate import __version__
from quorate.app.routes.ingress_specs import PROXY, ROUTER
from quorate_lab.clients import REGION

from ..app.conftest import Developer
from ..cluster.conftest import Witness
from ..cluster.operator_user import operator_of
from ..cluster.released_checkout import ReleasedCheckout
from ..example_stacks import running_tasks
from ..patching.patched_cluster import PatchedCluster
from ..waiting import eventually
from .conftest import Shop

pytestmark = [pytest.mark.part("releases"), pytest.mark.timeout(2400)]

CLUSTER = "shop-lab"
PASSWORD = "stored-$ecret-7Qx"
LOGIN = "team:long-p4ssword-9Zk"
NODES = 3
REPLICAS = 2
LOST_CONNECTION = "Error code: 503"
"""The application's own response after a database error. HAProxy's 503 has another text."""


@dataclass(frozen=True)
class KeptCopy:
    name: str
    contents: set
    """The path and text of each upload."""


@dataclass
class Site(Shop):
    written: set = field(default_factory=set)
    """The path and text of every acknowledged upload."""
    request_seconds = 30

    def document(self, *arguments):
        return json.loads(self.quorate(*arguments, "--json").stdout)

    def edit_source(self, old, new):
        source = (self.root / "app.py").read_text()
        assert old in source
        self.write({"app.py": source.replace(old, new)})

    def add_label(self, name, value):
        with self.editing("compose.quorate.yaml") as overlay:
            overlay["services"]["web"]["deploy"]["labels"][name] = value

    def greeting(self):
        return self.download("/").splitlines()[0]

    def agents(self):
        return [node["agent"] for node in self.document("cluster", "nodes")["nodes"]]

    def instances(self):
        return {host.instance_id for host in self.lab.hosts()}

    def task_ids(self, *services):
        tasks = [task for service in services for task in running_tasks(self.engine, service)]
        assert tasks
        return {task["ID"] for task in tasks if task["DesiredState"] == "running"}

    def is_spread(self, service):
        """Return whether each replica has its own node, or the service has no zone preference."""
        tasks = running_tasks(self.engine, service)
        if tasks and not tasks[0]["Spec"].get("Placement", {}).get("Preferences"):
            return True
        return len(tasks) == len({task["NodeID"] for task in tasks}) == REPLICAS

    def outside_project(self, keys):
        """Return a user with these access keys. In the project, commands would take the lab's own."""
        environment = self.environment | self.lab.environment() | keys | {"QUORATE_CLUSTER": CLUSTER}
        return Developer(self.lab, self.root.parent, environment)

    @contextmanager
    def user_with(self, policy):
        with operator_of(Witness(self.lab), policy) as operator:
            yield self.outside_project(operator.keys)

    def publish_image(self, content=lambda image: None):
        image = PatchedCluster(self.lab).build("manager", content)
        user = self.outside_project({})
        user.write({"ami.json": {"schema": 1, "role": "manager", "amis": {REGION: image}}})
        user.quorate("image", "publish", "ami.json", "--cluster", CLUSTER)

    def stored(self):
        """Return the path and text of each upload with a row and a file. Downloads would take minutes."""
        with redirect_stdout(None):  # Keep thousands of lines out of the report.
            rows = set(self.sql("SELECT id FROM files").split())
            listing = self.quorate("exec", "web", "--", "grep", "-r", ".", "uploads").stdout
        files = re.findall(r"uploads/(\d+):(.+)", listing)
        return {(f"/files/{number}", text) for number, text in files if number in rows}

    @contextmanager
    def writing(self):
        """Yield the errors of steady uploads. Afterwards, check the uploads of this and earlier blocks."""
        with self.steady_uploads() as uploads:
            yield uploads.errors
            uploads.wait_for(in_a_row=20)
        self.written |= {(path, text) for *_, path, text in uploads.acknowledged}
        assert self.written - self.stored() == set()


@dataclass
class SiteWithLogin(Site):
    """Its clients log in. Before each upload, they also try to read a page without the login."""

    public_pages: list = field(default_factory=list)

    def request(self, method, path, body=None, headers=()):
        login = {"Authorization": f"Basic {base64.b64encode(LOGIN.encode()).decode()}"}
        return super().request(method, path, body, login | dict(headers))

    def request_without_login(self):
        return super().request("GET", "/")

    def upload(self, text):
        with suppress(AssertionError, OSError, http.client.HTTPException):
            self.public_pages.append(self.request_without_login())
        return super().upload(text)


def test_a_0_8_0_site_keeps_its_writes_and_login_through_upgrade_rollback_and_restore(shop, scratch):
    site = SiteWithLogin(shop.lab, shop.root, shop.environment)
    old = create_cluster(site, "0.8.0", scratch)
    assert len({node["zone"] for node in old.document("cluster", "nodes")["nodes"]}) == 3
    old.quorate("variables", "set", "SITE_LOGIN", stdin=LOGIN)
    old.add_label("quorate.auth", "SITE_LOGIN")
    release_twice(old)
    copy = keep_a_copy(old)
    backup = back_up(old)

    policies = update_stack(site)
    replace_nodes(site, policies["operatorPolicy"])
    update_ingress(site)
    release_and_roll_back(site)
    restore(site, backup, policies["recoveryPolicy"])
    repeat_release(site, "SITE_LOGIN")
    visit_and_delete_copy(site, copy)

    assert site.public_pages == []
    with pytest.raises(AssertionError, match=r"^401"):
        site.request_without_login()


def create_cluster(site, version, scratch):
    """Return the site as that release's commands operate it."""
    release = ReleasedCheckout(version, scratch / "release")
    old = replace(site, environment=site.environment | release.variables)
    assert version in old.quorate("--version").stdout
    old.create(
        image="resolve:ssm:/quorate/images/manager",
        databases={"db": {"version": 17, "multiAz": False}},
        deregistrationDelay=10,
    )
    old.publish_image(release.install_agent)
    old.quorate("up", "--no-deploy", "--timeout=5m")
    eventually(lambda: old.agents() == [version] * NODES, pause=5)
    return old


def release_twice(old):
    # A second idle connection is rarely used, so its loss could fail a request in any later step.
    old.edit_source("ThreadedConnectionPool(2,", "ThreadedConnectionPool(1,")
    old.quorate("variables", "set", "DB_PASSWORD", stdin=PASSWORD)
    old.quorate("variables", "set", "GREETING=First")
    old.quorate("up")
    old.edit_source("release 1", "release 2")
    old.quorate("variables", "set", "GREETING=Second")
    old.quorate("deploy")
    assert eventually(old.greeting) == "Second from release 2"


def keep_a_copy(old):
    """Import an export, so that a later upload stays only in the replaced rows and files."""
    old.written.add((old.upload("exported"), "exported"))
    old.quorate("data", "export", "../export")
    old.upload("later")
    contents = old.stored()
    name = old.document("data", "import", "../export", "--yes")["kept"]
    assert old.stored() == old.written < contents
    return KeptCopy(name, contents)


def back_up(old):
    return old.document("cluster", "backup")["backup"]["id"]


def update_stack(site):
    """Return the new policies, by the names of their outputs."""

    def running():
        tasks = site.task_ids("shop_web", "shop_db", PROXY, ROUTER)
        return site.instances(), tasks, site.sql("SELECT pg_postmaster_start_time()")

    with site.writing() as errors:
        before = running()
        update = site.document("up", "--no-deploy")
        outputs = site.quorate("lab", "deploy", "--outputs").stdout
        assert running() == before
    assert errors == []
    removed = [change for change in update["changes"] if change.split()[0] not in ("create", "update")]
    assert all(re.fullmatch(r"delete aws:iam/\S+ \S*worker\S*", change) for change in removed), removed
    return dict(re.findall(r"^(\w+Policy): (.+)", outputs, re.MULTILINE))


def replace_nodes(site, policy):
    before = site.instances()
    with site.writing() as errors, site.user_with(policy) as operator:
        site.publish_image()
        operator.quorate("cluster", "upgrade", "--check")
        operator.quorate("cluster", "upgrade")
        # With `autoRebalance`, the steward moves tasks a minute later. No later step may be blamed for that.
        eventually(lambda: all(map(site.is_spread, ("shop_web", "shop_db", ROUTER))), 300, pause=2)
    # The manual says that replacing a node closes the database connections of its relay.
    assert [error for error in errors if LOST_CONNECTION not in error] == []
    assert len(errors) <= NODES * REPLICAS
    assert not site.instances() & before
    assert site.agents() == [__version__] * NODES


def update_ingress(site):
    application = site.task_ids("shop_web", "shop_db")
    with site.writing() as errors:
        assert site.document("up")["changes"] == []
    assert errors == []
    assert site.task_ids("shop_web", "shop_db") == application


def release_and_roll_back(site):
    site.edit_source("release 2", "release 3")
    with site.writing() as errors:
        site.quorate("deploy")
        assert site.greeting() == "Second from release 3"
        site.quorate("rollback", "1")
        assert site.greeting() == "First from release 1"
    assert errors == []


def restore(site, backup, policy):
    """Uploads fail from the loss of the managers until the site is back."""
    with site.writing(), site.user_with(policy) as operator:
        site.lab.aws.client("ec2").terminate_instances(InstanceIds=sorted(site.instances()))
        eventually(lambda: operator.quorate("cluster", "restore", backup, "--check"), pause=10)
        output = operator.quorate("cluster", "restore", backup, "--yes", "--json").stdout
        assert json.loads(output)["held"] == []
        assert "not compared with a data record" not in output
    assert site.greeting() == "Second from release 2"


def repeat_release(site, *other_variables):
    with site.writing() as errors:
        site.quorate("deploy")
    assert errors == []
    assert site.greeting() == "Second from release 3"
    assert site.document("variables", "list")["names"] == ["DB_PASSWORD", "GREETING", *other_variables]
    assert site.quorate("exec", "web", "--", "sh", "-c", 'echo "$PGPASSWORD"').stdout == f"{PASSWORD}\n"


def visit_and_delete_copy(site, copy):
    live = site.stored()
    kept = site.document("data", "restore", copy.name, "--yes")["kept"]
    assert site.stored() == copy.contents
    assert {(path, site.download(path)) for path, _ in copy.contents} == copy.contents

    kept = site.document("data", "restore", kept, "--yes")["kept"]
    site.quorate("data", "delete", kept, "--yes")
    assert site.stored() == live
    assert site.document("data")["copies"] == []
