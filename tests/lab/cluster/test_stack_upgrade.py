"""`pulumi up` alone upgrades the stack of a running cluster."""

import pytest

from quorate_lab.lab import Lab
from quorate_lab.pulumi_engine import Action

from ...recorded_stacks import provision
from .conftest import Witness, folder
from .member_polls import members_seen
from .released_agents import install_released_agent

RECORDED_IMAGE = "ami-785db401"


@pytest.mark.part("replacements")
def test_a_pulumi_stack_from_an_older_release_is_upgraded_and_keeps_its_managers() -> None:
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        install_released_agent(lab.names.image(RECORDED_IMAGE), "87ab50c")
        provision("87ab50c", directory / "state.json", lab.endpoint, lab.daemon.nonce)
        lab.wait_healthy()
        witness = Witness(lab)
        before, hosts = witness.nodes(), {host.instance_id for host in lab.hosts()}
        assert not {change.action for change in lab.preview()} & {Action.REPLACE, Action.DELETE}

        with members_seen(witness.manager()) as polls:
            lab.up()

        assert {(poll.members, poll.reachable) for poll in polls} == {(5, 5)}
        assert {node["ID"] for node in witness.nodes()} == {node["ID"] for node in before}
        assert {host.instance_id for host in lab.hosts()} == hosts
        managers = [group for name, group in witness.groups().items() if "-manager-" in name]
        assert all("InstanceLifecyclePolicy" in group for group in managers)
        assert {change.action for change in lab.preview()} == {Action.SAME}
