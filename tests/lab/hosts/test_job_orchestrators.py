"""moby#53632: an engine keeps its job orchestrator when it loses the leadership.

`docs/reference/limits.md` states the limit. If an engine fixes it, these assertions fail for that engine.
"""

import signal

import pytest

from quorate.agent.steward.reporting.job_warnings import JobWarnings, count_job_orchestrators
from quorate.swarm.docker.stack_client import StackEngine

from ..waiting import eventually

pytestmark = [pytest.mark.part("stacks"), pytest.mark.every_engine]

JOBS = 20


def task_counts(engine, prefix):
    """Create jobs of one task each, and return how many tasks each got. No node can run them."""
    template = {"ContainerSpec": {"Image": "absent"}, "Placement": {"Constraints": ["node.id==none"]}}
    mode = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 1}}
    # The last job is only a marker: orchestrators handle services in order.
    for number in range(JOBS + 1):
        engine.create_service({"Name": f"{prefix}{number}", "Mode": mode, "TaskTemplate": template})
        job = engine.service(f"{prefix}{number}")
        eventually(lambda job=job: engine.tasks(services=[job.id]))
    return [len(engine.tasks(services=[engine.service(f"{prefix}{n}").id])) for n in range(JOBS)]


def warning_codes(engine, address):
    jobs = JobWarnings(engine, address)
    jobs.step(engine.nodes())
    return [warning.code for warning in jobs.warnings]


def test_swarm_duplicates_job_tasks_and_status_warns_only_after_a_leaders_reelection(ground):
    hosts = [ground.host(number) for number in (1, 2, 3)]
    daemons = dict(zip((f"unix://{host.socket}" for host in hosts), ground.engines(*hosts), strict=True))
    engines = {address: StackEngine(address, 60) for address in daemons}
    ground.docker(hosts[0], "swarm", "init", "--advertise-addr", hosts[0].spec.plug.address)
    token = ground.docker(hosts[0], "swarm", "join-token", "--quiet", "manager")
    for host in hosts[1:]:
        ground.docker(host, "swarm", "join", "--token", token, hosts[0].spec.plug.address)
    addresses = {engine.membership().node_id: address for address, engine in engines.items()}

    def leader_seen_from(address):
        return next((addresses[node.id] for node in engines[address].nodes() if node.leader), None)

    def send(address, number):
        daemons[address].host.signal(daemons[address]._process, number)

    def pause_until_replaced(leader):
        other = next(address for address in engines if address != leader)
        send(leader, signal.SIGSTOP)
        try:
            # Only the two running engines can be asked, and a new leader starts its orchestrator at once.
            running = [address for address in engines if address != leader]
            before = sum(map(count_job_orchestrators, running))
            eventually(lambda: sum(map(count_job_orchestrators, running)) > before, pause=0.5)
        finally:
            send(leader, signal.SIGCONT)
        return eventually(
            lambda: (new := leader_seen_from(leader)) == leader_seen_from(other) != leader and new
        )

    first = next(iter(engines))
    leader = pause_until_replaced(first)

    # The former leader's orchestrator still runs, but a follower cannot write.
    assert count_job_orchestrators(first) == count_job_orchestrators(leader) == 1
    assert task_counts(engines[leader], "once") == [1] * JOBS
    assert warning_codes(engines[leader], leader) == []

    # With three managers, one of the next two elections returns to a former leader.
    while count_job_orchestrators(leader) == 1:
        leader = pause_until_replaced(leader)

    counts = task_counts(engines[leader], "twice")
    print(f"tasks per job with two orchestrators: {counts}")
    assert max(counts) > 1
    assert warning_codes(engines[leader], leader) == ["duplicate-job-runs"]
