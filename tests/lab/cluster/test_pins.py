"""On real engines, a pinned database keeps its rows, and starts empty only on an operator's request."""

import pytest

from ..engine_api import ask
from ..waiting import eventually
from .deploying import PINNED
from .ecr_services import Ecr
from .pinned_shop import DB, PIN, running_shop

pytestmark = pytest.mark.part("data")


def test_a_pinned_database_keeps_its_rows_through_deploys_a_drain_and_a_restore(tmp_path):
    with running_shop(tmp_path) as shop:
        site = shop.site
        first = shop.deploy(shop.file("1"))
        home = shop.write_rows()
        assert first["pins"] == {DB: home} and shop.pinned_to() == home
        other = shop.other_worker(home)

        # Swarm prefers the node with fewer tasks, which is now the other one.
        busy = ["--detach", "--name=busy", "--replicas=3", f"--constraint={PIN}{home}", "--stop-signal=KILL"]
        site.docker(site.manager(), "service", "create", *busy, shop.image, "sleep", "1d")
        shop.deploy(shop.file("2"))
        assert shop.rows() == "rows"
        shop.deploy("--revision", str(first["revision"]))
        assert shop.rows() == "rows"
        (unchanged,) = shop.deploy(shop.file("1"), "--check")["changes"]
        assert unchanged["action"] == "unchanged"
        site.docker(site.manager(), "service", "rm", "busy")

        refused = site.operator.cluster("drain", home)
        assert refused.returncode == 1 and "--interrupt" in refused.stderr and "--force" not in refused.stderr
        assert "until `undrain`" in shop.run("drain", home, "--interrupt")
        shop.assert_stays_stopped()
        # After this update, Swarm alone would never schedule the pending task.
        site.docker(site.manager(), "service", "update", "--detach", "--label-add=team=shop", DB)
        shop.follow_advice(shop.warning("pin-node-unavailable"))
        assert shop.rows() == "rows"

        site.lab.switches.host_kill(home)
        shop.assert_stays_stopped()
        site.lab.switches.host_start(home)
        assert shop.rows() == "rows"

        site.lab.wait_healthy()
        site.back_up()
        site.lose_managers()
        assert site.restore("latest", "--yes")["warnings"] == []
        site.lab.wait_healthy()
        assert shop.rows() == "rows"

        # The home is in the backup, and outlives the stack.
        site.docker(site.manager(), "stack", "rm", "shop")
        eventually(lambda: not ask(site.manager(), "/networks", name=["shop_default"]))
        assert shop.deploy(shop.file("3"))["pins"] == {DB: home}
        assert shop.rows() == "rows"
        assert "shop_rows" not in site.docker(other.docker_host, "volume", "ls")


def test_a_pinned_service_leaves_its_home_only_on_an_operators_command(tmp_path):
    with running_shop(tmp_path) as shop:
        site = shop.site
        shop.deploy_with_docker(shop.file("1"))
        home = shop.write_rows()
        eventually(lambda: shop.pinned_to() == home)
        other = shop.other_worker(home).instance_id

        # Without its pin, the task can only start on the other node.
        node = shop.task()["NodeID"]
        site.docker(site.manager(), "node", "update", "--availability=pause", node)
        shop.deploy_with_docker(shop.file("2"))
        eventually(lambda: shop.pinned_to() == home)
        site.docker(site.manager(), "node", "update", "--availability=active", node)
        eventually(lambda: site.host_of(shop.task()).instance_id == home)
        assert shop.rows() == "rows"
        site.docker(site.lab.host(other).docker_host, "volume", "create", "shop_rows")

        assert site.operator.cluster("unpin", DB).returncode == 1
        shop.follow_advice(shop.warning("data-left-behind"))
        assert (shop.pinned_to(), shop.rows()) == (other, "")
        shop.run("pin", DB, home)
        assert shop.rows() == "rows"
        site.docker(site.lab.host(other).docker_host, "container", "prune", "--force")
        site.docker(site.lab.host(other).docker_host, "volume", "rm", "shop_rows")

        site.aws("ec2").terminate_instances(InstanceIds=[home])
        advice = shop.warning("pin-instance-gone")
        shop.assert_stays_stopped()
        eventually(lambda: node not in {listed["ID"] for listed in site.nodes()})
        (problem,) = shop.deployer.deploy(shop.file("2"), "--json").document["problems"]
        assert problem["code"] == "pin-instance-gone"
        shop.follow_advice(advice)
        assert shop.rows() == ""
        second = shop.write_rows()
        assert shop.pinned_to() == second

        site.lab.wait_healthy()
        shop.run("replace", second, "--interrupt", "--delete-volumes", "shop_rows")
        eventually(lambda: shop.pinned_to() not in {second, None})
        assert shop.rows() == ""


def test_ecr_login_renewals_restart_no_pinned_task_and_rerun_no_completed_one(tmp_path):
    with running_shop(tmp_path, ecr=True) as shop:
        ecr = Ecr(shop.site, token_seconds=16)
        shop.deployer.image = ecr.image("shop")
        once = {
            name: shop.deployer.service(script="true", labels=PINNED, **deploy) | {"volumes": ["marks:/data"]}
            for name, deploy in {
                "once": {"restart_policy": {"condition": "on-failure", "delay": "1s"}},
                "job": {"mode": "replicated-job"},
            }.items()
        }
        once["job"]["image"] = shop.image

        def finished():
            tasks = [task for name in once for task in ecr.all_tasks(f"shop_{name}")]
            return {task["ID"] for task in tasks if task["Status"]["State"] == "complete"}

        def await_renewal():
            version = ecr.service(DB)["Version"]
            ecr.wait_until_present_tokens_end()
            eventually(lambda: ecr.service(DB)["Version"] != version)

        document = shop.deploy(shop.file("1", **once))
        assert shop.pinned_to("shop_job") == document["pins"]["shop_once"]
        home, task, runs = shop.write_rows(), shop.task()["ID"], finished()
        await_renewal()
        assert (shop.task()["ID"], shop.pinned_to()) == (task, home)

        shop.run("drain", home, "--interrupt")
        await_renewal()
        shop.assert_stays_stopped()
        shop.run("undrain", home)
        assert shop.rows() == "rows"

        # With renewed credentials, even the loss of the constraint makes Swarm replace the task.
        await_renewal()
        ecr.docker("service", "update", "--detach", f"--constraint-rm={PIN}{home}", DB)
        eventually(lambda: shop.pinned_to() == home and shop.rows() == "rows")
        if shop.task()["Spec"]["Placement"].get("Constraints"):
            await_renewal()
        else:
            # Swarm chose the home for the unpinned task, which a renewal would now restart.
            task = shop.task()["ID"]
            ecr.wait_until_present_tokens_end()
            eventually(lambda: "its constraints have changed" in shop.run("status", "--json"), pause=1)
            assert shop.task()["ID"] == task
        assert (shop.rows(), finished(), len(runs)) == ("rows", runs, 2)


def test_replacing_a_manager_with_consent_to_delete_volumes_releases_its_pin(tmp_path):
    with running_shop(tmp_path, workers=1, managersSchedulable=True) as shop:
        (worker,) = shop.site.hosts("worker")
        shop.run("drain", worker.instance_id)
        shop.deploy(shop.file("1"))
        home = shop.write_rows()
        assert shop.pinned_to() == home != worker.instance_id

        shop.run("replace", home, "--interrupt", "--delete-volumes", "shop_rows")

        eventually(lambda: shop.pinned_to() not in {home, None})
        assert shop.rows() == ""
