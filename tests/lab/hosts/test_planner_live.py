"""`quorum-layout live`, `gate --node`, `move --verify` on real engines joined by the docker CLI."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
ZONES = ("use1-az1", "use1-az2", "use1-az4")


@pytest.fixture
def swarm(ground):
    """Joins three managers in three zones and a labelled worker in the first."""
    hosts = [ground.host(1, 0), ground.host(2, 1), ground.host(3, 2), ground.host(4, 0)]
    ground.engines(*hosts)
    addresses = [str(host.spec.plug.address) for host in hosts]
    ground.docker(hosts[0], "swarm", "init", "--advertise-addr", addresses[0])
    for role, joining in (("manager", (1, 2)), ("worker", (3,))):
        token = ground.docker(hosts[0], "swarm", "join-token", "-q", role)
        for number in joining:
            ground.docker(
                hosts[number],
                "swarm",
                "join",
                "--advertise-addr",
                addresses[number],
                "--token",
                token,
                f"{addresses[0]}:2377",
            )
    for number, zone in ((0, 0), (1, 1), (2, 2), (3, 0)):
        node = ground.docker(hosts[number], "info", "--format", "{{.Swarm.NodeID}}")
        label = f"quorate.zone={ZONES[zone]}"
        ground.docker(hosts[0], "node", "update", "--label-add", label, node)
    return hosts


def planner(host, *arguments):
    environment = {**os.environ, "DOCKER_HOST": f"unix://{host.socket}"}
    return subprocess.run(
        [ROOT / "scripts/quorum-layout", *arguments],
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
        env=environment,
    )


def zones():
    return [word for zone in ZONES for word in ("--zone", zone)]


def _without_the_second(result):
    """Return the document if only the second zone's manager is unreachable, otherwise None."""
    assert result.stdout, result.stderr
    document = json.loads(result.stdout)
    return document if result.returncode == 1 and document["reachable"] == [1, 0, 1] else None


def _is_reachable(ground, host, node):
    """Return whether Swarm itself lists a member as reachable."""
    form = "{{.ManagerStatus.Reachability}}"
    return ground.docker(host, "node", "inspect", "--format", form, node) == "reachable"


def _join_again(ground, first, second, eventually):
    """Make the second manager force-leave and rejoin. Return its old node, which stays reachable."""
    former = ground.docker(second, "info", "--format", "{{.Swarm.NodeID}}")
    token = ground.docker(first, "swarm", "join-token", "-q", "manager")
    own, other = (str(host.spec.plug.address) for host in (second, first))
    ground.docker(second, "swarm", "leave", "--force")
    ground.docker(second, "swarm", "join", "--advertise-addr", own, "--token", token, f"{other}:2377")
    node = ground.docker(second, "info", "--format", "{{.Swarm.NodeID}}")
    label = f"quorate.zone={ZONES[1]}"
    eventually(lambda: ground.docker(first, "node", "update", "--label-add", label, node))
    eventually(lambda: _is_reachable(ground, first, former))
    return former


def test_planner_commands_evaluate_a_live_swarm_through_rejoins_and_outages(
    ground, swarm, eventually, tmp_path
):
    first, second, _, worker = swarm

    # A healthy swarm meets the goal and matches the plan.
    eventually(lambda: planner(first, "live").returncode == 0)
    found = json.loads(planner(first, "live", "--layout", "1,1,1", *zones(), "--json").stdout)
    assert found["schema"] == 1
    assert (found["zones"], found["layout"], found["reachable"]) == (list(ZONES), [1, 1, 1], [1, 1, 1])
    assert found["tolerates"] == {"nodes": 1, "zones": 1, "zone_plus_nodes": 0}
    assert (found["meets_goal"], found["differences"]) == (True, [])
    planned = planner(first, "live", "--layout", "2,1,1", *zones())
    assert "zone use1-az1 has 1, planned 2" in planned.stdout

    # An engine that force-left and rejoined is listed twice, but has one vote.
    former = _join_again(ground, first, second, eventually)
    found = json.loads(planner(first, "live", "--json").stdout)
    assert (found["layout"], found["reachable"]) == ([1, 2, 1], [1, 1, 1])
    assert found["tolerates"] == {"nodes": 0, "zones": 0, "zone_plus_nodes": 0}
    listed = tmp_path / "nodes.json"
    listed.write_text(
        ground.docker(first, "node", "inspect", *ground.docker(first, "node", "ls", "-q").split())
    )
    found = json.loads(planner(first, "live", "--members", listed, "--json").stdout)
    assert (found["layout"], found["unreachable"]) == ([1, 2, 1], [former])
    ground.docker(first, "node", "demote", former)
    eventually(lambda: ground.docker(first, "node", "rm", "--force", former))

    # Tasks constrained to the lost zone stay pending, and the others fit.
    ground.docker(
        first,
        "service",
        "create",
        "--detach",
        "--no-resolve-image",
        "--name",
        "pinned",
        "--replicas",
        "2",
        "--constraint",
        "node.labels.quorate.zone==use1-az1",
        "nowhere/none",
    )
    ground.docker(
        first,
        "service",
        "create",
        "--detach",
        "--no-resolve-image",
        "--name",
        "roams",
        "--replicas",
        "2",
        "nowhere/none",
    )
    away = planner(first, "live", "--zone-lost", "use1-az1", "--json")
    assert away.stdout, away.stderr
    fates = {fate["service"]: fate for fate in json.loads(away.stdout)["services"]}
    assert (fates["pinned"]["waiting"], fates["roams"]["waiting"]) == (2, 0)
    assert away.returncode == 1
    assert "services that would not fit: pinned" in away.stderr
    assert planner(first, "live", "--zone-lost", "use1-az9").returncode == 2
    assert "fewer than two zones have eligible workers for pinned:" in planner(first, "pool", *zones()).stderr

    # A move plan allows its first step, but the swarm is not ready for the second.
    plan = tmp_path / "move.json"
    planner(first, "move", "1,1,1", "2,2,1", *zones(), "--spare-zone", "--out", str(plan))
    step = json.loads(planner(first, "move", "--verify", str(plan), "--json").stdout)
    assert (step["allowed"], step["done"], step["next"]["slot"]) == (True, 0, "manager-spare-1")
    ahead = planner(first, "move", "--verify", str(plan), "--step", "2")
    assert ahead.returncode == 1
    assert "before step 2 the plan has 1,1,1,1, the swarm has 1,1,1,0" in ahead.stderr

    # A worker cannot list nodes, and the error says so.
    assert "the engine is a worker" in planner(worker, "live").stderr

    # Lose one zone.
    name = ground.docker(second, "info", "--format", "{{.Name}}")
    second.power_off()
    found = eventually(lambda: _without_the_second(planner(first, "live", "--json")))
    assert found["tolerates"] == {"nodes": 0, "zones": 0, "zone_plus_nodes": 0}
    assert found["unreachable"] == [name]
    assert found["failures"][0]["fatal"] is True
    assert "1 of 3 managers are unreachable" in planner(first, "move", "--verify", str(plan)).stderr
    # Swarm's quorum rule allows removing only the dead manager.
    assert planner(first, "gate", "--node", name).returncode == 0
    other = ground.docker(first, "info", "--format", "{{.Name}}")
    assert planner(first, "gate", "--node", other).returncode == 1

    # Lose the majority.
    swarm[2].power_off()
    eventually(lambda: "did not respond" in (stderr := planner(first, "live").stderr) or "leader" in stderr)
