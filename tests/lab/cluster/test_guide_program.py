"""A cluster from the Pulumi guide's program keeps its data without any option, and through an upgrade."""

import json
import re

import pytest

from quorate import __version__
from quorate.swarm.backup.store import BackupStore
from quorate_lab.hosts.engines import IMAGE_ENGINE
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from ..engine_api import ask
from ..ingress.ingress_lab import IngressSite
from ..ingress.steps_under_load import under_load
from ..waiting import eventually
from .conftest import folder
from .guide_program import GuideProgram
from .operator_user import REPOSITORY, operator_of
from .pinned_shop import PinnedShop
from .released_checkout import ReleasedCheckout
from .restoring import IMAGE, RestoreWitness
from .upgrading import UpgradeSite

NODES = 5
NEW_DEFAULTS = {"backup", "pin_volumes", "durable_volumes", "auto_rebalance", "zonal_shift"}


@pytest.fixture
def lab():
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        yield lab


@pytest.mark.part("data")
def test_a_pinned_service_keeps_its_data_through_a_drain_and_the_loss_of_all_managers(lab, tmp_path):
    outputs = GuideProgram(lab, tmp_path / "project", REPOSITORY).up(IMAGE).outputs
    site = RestoreWitness(lab)
    site.use(outputs["bucket"], outputs)
    lab.wait_healthy()
    shop = PinnedShop(site, tmp_path, site.push_image())
    shop.deploy(shop.file("1"))
    home = shop.write_rows()

    assert site.operator.cluster("drain", home).returncode == 1
    shop.run("drain", home, "--interrupt")
    shop.assert_stays_stopped()
    shop.run("undrain", home)
    assert shop.rows() == "rows"

    objects = site.objects()
    site.back_up()
    site.lose_managers()
    site.restore("latest", "--yes")

    lab.wait_healthy()
    assert site.objects() == objects
    assert (shop.pinned_to(), shop.rows()) == (home, "rows")
    assert "shop_rows" not in site.docker(shop.other_worker(home).docker_host, "volume", "ls")


@pytest.mark.part("releases")
@pytest.mark.timeout(1800)
def test_a_0_8_0_cluster_gets_only_the_announced_changes_and_fails_no_request(lab, tmp_path):
    release = ReleasedCheckout("0.8.0", tmp_path / "release")
    program = GuideProgram(lab, tmp_path / "project", release.directory)
    site = UpgradeSite(lab)
    old_image = site.publish(IMAGE_ENGINE)
    release.install_agent(old_image)
    created = program.up(old_image.name, release)
    assert not created.outputs.get("bucket")
    lab.wait_healthy(240)
    web = serve_web(site, created.outputs)
    database = ("--name=db", "--mount=src=rows,dst=/data", "--stop-signal=KILL", "--quiet")
    site.docker(site.manager(), "service", "create", *database, site.push_image(), "sleep", "1d")
    before = running(site)

    with under_load(web, "the update of the stack"):
        update = program.up(old_image.name)
        eventually(lambda: constraints(site, "db"), 180, pause=2)
        store = BackupStore(site.aws("s3"), update.outputs["bucket"])
        eventually(store.ids, 300, pause=2)

    assert running(site) == before
    assert announced(update) == NEW_DEFAULTS
    assert update.names("replace") == []
    assert all("worker" in name for name in update.names("delete")), update.names("delete")
    assert all(re.search("backup|volume", name) for name in update.names("create")), update.names("create")

    (home,) = (
        host for host in site.hosts("worker") if "rows" in site.docker(host.docker_host, "volume", "ls")
    )
    site.docker(site.manager(), "service", "rm", "db")
    eventually(lambda: site.docker(home.docker_host, "volume", "rm", "rows"))
    with operator_of(site, update.outputs["operatorPolicy"]) as site.operator:
        with under_load(web, "the replacement of every node"):
            assert announced(program.up(site.publish(IMAGE_ENGINE).name)) == set()
            site.run("upgrade --bake-time=1s")
        assert [node["agent"] for node in site.run("nodes")["nodes"]] == [__version__] * NODES
    assert running(site)[0].isdisjoint(before[0])


@pytest.mark.part("releases")
@pytest.mark.timeout(2400)
def test_an_upgraded_0_8_0_cluster_rolls_back_its_stack_and_restores_its_old_backup(lab, tmp_path):
    release = ReleasedCheckout("0.8.0", tmp_path / "release")
    program = GuideProgram(lab, tmp_path / "project", release.directory, backup=True)
    site, users = UpgradeSite(lab), RestoreWitness(lab)
    old_image = site.publish(IMAGE_ENGINE)
    release.install_agent(old_image)
    outputs = program.up(old_image.name, release).outputs
    users.use(outputs["bucket"], outputs)
    lab.wait_healthy(240)
    web = serve_web(site, outputs)
    image, file = site.push_image(), tmp_path / "shop.yaml"
    for number in (1, 2):
        write_stack(file, image, number)
        release.cluster(users.operator, "deploy", "shop", str(file))
    backup = json.loads(release.cluster(users.operator, "backup", "--json"))["backup"]["id"]
    swarm, old_instances = site.cluster_ids(), running(site)[0]

    with under_load(web, "the upgrade and the rollback"):
        update = program.up(old_image.name)
        assert update.names("replace") == []
        users.use(update.outputs["bucket"], update.outputs)
        site.operator = users.operator
        program.up(site.publish(IMAGE_ENGINE).name)
        site.run("upgrade --check")
        site.run("upgrade --bake-time=1s")
        assert running_release(users) == "2"
        site.run(f"deploy shop {file} --check")
        site.run("deploy shop --revision 1")
    assert running_release(users) == "1"
    assert [node["agent"] for node in site.run("nodes")["nodes"]] == [__version__] * NODES
    assert running(site)[0].isdisjoint(old_instances)

    users.lose_managers()
    assert users.restore(backup, "--yes")["backup"] == backup

    lab.wait_healthy(240)
    assert site.cluster_ids() == swarm
    assert running_release(users) == "2"
    eventually(lambda: web.client.get(web.url(path="/who"))[0] == 200, 180, pause=2)


def serve_web(site, outputs):
    ingress = {"ingress": {"dnsName": outputs["hostname"]}}
    web = IngressSite(site.lab, site, OutsideClient(site.lab.names), {}, ingress)
    web.serve_web(replicas=2)
    return web


def write_stack(file, image, number):
    app = {
        "image": image,
        "command": ["sleep", "1d"],
        "stop_signal": "SIGKILL",
        "environment": {"RELEASE": str(number)},
        "deploy": {"endpoint_mode": "dnsrr", "update_config": {"order": "start-first"}},
    }
    file.write_text(json.dumps({"version": "3.9", "services": {"app": app}}))


def running_release(users):
    return eventually(lambda: users.run_in(users.tasks("shop_app", 1)[1], "echo $RELEASE"))


def announced(update):
    return {key for message in update.messages for key in re.findall(r"(\w+) is now \S+ by default", message)}


def constraints(site, service):
    return ask(site.manager(), f"/services/{service}")["Spec"]["TaskTemplate"]["Placement"].get("Constraints")


def running(site):
    tasks = ask(site.manager(), "/tasks", **{"desired-state": ["running"]})
    return {host.instance_id for host in site.lab.hosts()}, {task["ID"] for task in tasks}
