"""`pool` sizes nodes only for reservations that Swarm accepts."""

import pytest

from quorate.cli.quorum_layout import run
from quorate.errors import UsageError

POOL = "pool --zones 3 --compose base"


def web(keys):
    return f"services:\n  web:\n    image: web\n    {keys}\n"


def reserving(amounts, replicas=30):
    return web(f"deploy: {{replicas: {replicas}, resources: {{reservations: {amounts}}}}}")


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (reserving("{cpus: '0.1', memory: '2048'}"), "4 MiB .* add a unit, as in 2048M"),
        (reserving("{memory: 2}"), "as in 2G"),
        (reserving("{memory: 4095k}"), "4 MiB that Swarm requires: raise it"),
        (reserving("{memory: '${UNSET:-512}'}"), "as in 512M"),
        (reserving("{cpus: 0.0005}"), "0.001 CPUs"),
        (web("deploy: {resources: {limits: {memory: 512}}}"), "as in 512M"),
        (web("deploy: {resources: {limits: {memory: lots}}}"), "expected a memory size"),
        (web("mem_reservation: 512"), "as in 512M"),
        (web("mem_limit: 512"), "as in 512M"),
    ],
)
def test_an_amount_that_swarm_refuses_is_refused_with_its_line(planner, content, cause):
    with pytest.raises(UsageError, match=f"'base', line 4: .*{cause}"):
        planner(POOL, base=content)


@pytest.mark.parametrize("amounts", ["{memory: 4M}", "{memory: 4194304}", "{cpus: 0.001, memory: 0M}"])
def test_the_smallest_amounts_that_swarm_accepts_are_sized(planner, amounts):
    assert planner(POOL, base=reserving(amounts))["workers"]


@pytest.mark.parametrize(
    "content",
    [
        web("mem_limit: 4G"),
        reserving("{memory: 0}"),
        web("") + "  ui: {mem_reservation: 1G, deploy: {placement: {constraints: [node.role==manager]}}}",
    ],
    ids=["only a limit", "zero", "only a reservation on managers"],
)
def test_no_pool_is_sized_if_no_task_has_a_reservation(planner, content):
    result = planner(POOL, base=content)

    assert (result["code"], result["workers"]) == (1, [])
    assert "no task reserves CPU or memory (web)" in result["stderr"]


def test_services_without_a_reservation_are_named_before_the_answer(planner, capsys):
    result = planner(POOL, base=reserving("{memory: 1G}") + "  db: {image: db}")
    run(POOL.split())
    first, second, *_ = capsys.readouterr().out.splitlines()

    assert result["advice"] == ["without reservations, so no capacity is counted: db"]
    assert first == f"warning: {result['advice'][0]}"
    assert "fit the other tasks" in second


def test_mem_reservation_and_scale_count_as_they_do_in_a_release(planner):
    expected = planner(POOL, base=reserving("{memory: 3G}", replicas=12))["workers"]
    short = web("mem_reservation: 3g\n    scale: 12\n    cpus: 8\n    pids_limit: 100")
    overridden = {"base": web("mem_reservation: 1g\n    scale: 12"), "prod": web("mem_reservation: 3g")}

    assert planner(POOL, base=short)["workers"] == expected
    assert planner(f"{POOL} --compose prod", **overridden)["workers"] == expected


def test_mem_limit_is_compared_with_the_recommended_node(planner):
    (advice,) = planner(POOL, base=web("mem_reservation: 64m\n    mem_limit: 4g"))["advice"]

    assert "limit exceeds" in advice and "web (4 GiB)" in advice
