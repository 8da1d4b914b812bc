"""The real leader loop through a drill of the leader's zone, in which a new instance responds."""

from contextlib import closing

from quorate.contract.drills import LABEL_DRILL, Drill

from .world import World


def test_a_new_leader_honours_a_drill_record_and_removes_it_when_it_expires():
    with closing(World((1, 1, 1), workers=3)) as world:
        world.do(do="launch")
        world.do(do="expect whole")
        old_leader, swarm = world.in_slot("leader"), world.cluster()
        cut = {host.instance for host in world.hosts.values() if host.zone == old_leader.zone}
        swarm.spec["Labels"][LABEL_DRILL] = Drill("d", old_leader.zone, 1e9 + world.clock.now + 280).to_json()
        connected, fault_of = world.connected, world.fault_of
        world.connected = lambda a, b: connected(a, b) and (a.instance in cut) == (b.instance in cut)
        world.fault_of = lambda instance, service: "cut" if instance in cut else fault_of(instance, service)
        world.do(do="wait", seconds=30)
        world.do(do="scale", workers=6)
        world.do(do="wait", seconds=190)

        assert world.in_slot("leader").instance not in cut
        new = [
            host for host in world.hosts.values() if host.zone == old_leader.zone and host.instance not in cut
        ]
        assert [swarm.nodes[host.node].heard for host in new] == [True]
        del world.connected, world.fault_of
        world.do(do="expect whole")
        assert LABEL_DRILL not in swarm.spec["Labels"]
        assert all(instance.stays for instance in world.cloud.instances.values())
        assert not [
            line
            for host in world.hosts.values()
            for line in host.journal("steward").lines
            if "failed: a drill" in line
        ]
