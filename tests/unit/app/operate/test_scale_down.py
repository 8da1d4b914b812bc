"""`quorate scale` succeeds only when the removed tasks can no longer write."""

import pytest

from ....memory_swarm.cluster import service


@pytest.fixture(autouse=True)
def _slow_worker(shop):
    shop.given({"worker": service("1", "trap '' TERM; sleep 9999", stop_grace_period="2m")})


def running(shop):
    return [task for task in shop.swarm.tasks if task.state == "running"]


def test_scaling_to_zero_waits_until_the_task_has_exited(shop):
    shop.succeed("scale", "worker=0")

    assert running(shop) == []


def test_a_timeout_is_a_failure_and_a_repeat_waits_for_the_same_task(shop):
    result = shop.run("scale", "worker=0", "--timeout=20s")
    assert result.code == 1 and "still stopping" in result.output

    shop.succeed("scale", "worker=0")

    assert running(shop) == []


@pytest.mark.parametrize(("state", "waits"), [("down", False), ("unknown", True)])
def test_only_a_task_on_a_node_that_is_down_is_not_awaited(shop, state, waits):
    def lose_nodes():
        if any(task.wanted == "remove" for task in shop.swarm.tasks):
            for node in shop.swarm.nodes.values():
                node["Status"]["State"] = state

    shop.on_sleep.append(lose_nodes)

    assert shop.run("scale", "worker=0", "--timeout=20s").code == int(waits)


@pytest.mark.slow
def test_scaling_to_zero_also_waits_for_the_task_that_a_release_replaced(shop):
    shop.given({"worker": service("2", deploy={"update_config": {"order": "start-first"}})})
    assert len(running(shop)) == 2

    assert shop.run("scale", "worker=0", "--timeout=20s").code == 1
    shop.succeed("scale", "worker=0")

    assert running(shop) == []
