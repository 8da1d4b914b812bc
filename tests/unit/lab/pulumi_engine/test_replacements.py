"""Tests the order of a replacement, its dependents, and protected resources."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from quorate.errors import QuorateError
from quorate_lab.pulumi_engine import Stage

VPC = 'vpc = aws.ec2.Vpc("net", cidr_block="10.1.0.0/16")\n'


def order(stack: Any) -> list[str]:
    """List the steps of the last run in the order in which they finished."""
    return [
        f"{event.action} {event.name}"
        for event in stack.events
        if event.stage is Stage.DONE and event.custom and event.action != "same"
    ]


def test_an_unnamed_resource_is_replaced_by_creating_the_new_one_first(
    written: Callable[[str], Any], boto: Callable[[str], Any]
) -> None:
    stack = written('aws.ec2.Vpc("net", cidr_block="10.1.0.0/16")')
    stack.up()
    stack.events.clear()
    stack.write('aws.ec2.Vpc("net", cidr_block="10.2.0.0/16")')

    assert stack.preview() == {"replace": ["net"]}
    stack.events.clear()
    assert stack.up() == {"replace": ["net"]}

    assert order(stack) == ["replace net", "delete net"]
    cidrs = [vpc["CidrBlock"] for vpc in boto("ec2").describe_vpcs()["Vpcs"] if not vpc["IsDefault"]]
    assert cidrs == ["10.2.0.0/16"]


def test_a_named_resource_and_its_dependents_are_deleted_before_replacement(
    written: Callable[[str], Any], boto: Callable[[str], Any]
) -> None:
    program = (
        VPC
        + """
group = aws.ec2.SecurityGroup("node", name="node", description="{about}", vpc_id=vpc.id)
peer = {{"ip_protocol": "-1", "cidr_ipv4": "10.1.0.0/16"}}
aws.vpc.SecurityGroupIngressRule("rule", security_group_id=group.id, **peer)
aws.ec2.Eip("beside", domain="vpc", opts=pulumi.ResourceOptions(depends_on=[group]))
"""
    )
    stack = written(program.format(about="one"))
    stack.up()
    stack.write(program.format(about="two"))

    planned = stack.preview()
    stack.events.clear()
    assert stack.up() == planned == {"replace": ["node", "rule"]}

    # A new group forces a new rule, because it is an input. The address only has an ordering dependency.
    assert order(stack) == ["delete rule", "delete node", "replace node", "replace rule"]
    (group,) = [
        g for g in boto("ec2").describe_security_groups()["SecurityGroups"] if g["GroupName"] == "node"
    ]
    assert group["Description"] == "two"
    assert len(group["IpPermissions"]) == 1


def test_a_pulumi_program_can_choose_to_delete_a_resource_before_replacing_it(
    written: Callable[[str], Any],
) -> None:
    program = """
        aws.ec2.Vpc("net", cidr_block="{cidr}", opts=pulumi.ResourceOptions(delete_before_replace=True))
    """
    stack = written(program.format(cidr="10.1.0.0/16"))
    stack.up()
    stack.write(program.format(cidr="10.2.0.0/16"))
    stack.events.clear()
    stack.up()
    assert order(stack) == ["delete net", "replace net"]


def test_the_replace_on_changes_option_turns_an_update_into_a_replacement(
    written: Callable[[str], Any],
) -> None:
    program = """
        aws.ec2.Eip("ip", tags={{"a": "{tag}"}}, opts=pulumi.ResourceOptions(replace_on_changes=["tags"]))
    """
    stack = written(program.format(tag="1"))
    stack.up()
    stack.write(program.format(tag="2"))
    assert stack.up() == {"replace": ["ip"]}


@pytest.mark.parametrize(
    "next_program",
    ['aws.ec2.Vpc("net", cidr_block="10.2.0.0/16", opts=pulumi.ResourceOptions(protect=True))', ""],
    ids=["replaced", "taken out"],
)
def test_a_protected_pulumi_resource_is_neither_replaced_nor_deleted(
    written: Callable[[str], Any], boto: Callable[[str], Any], next_program: str
) -> None:
    protected = 'aws.ec2.Vpc("net", cidr_block="10.1.0.0/16", opts=pulumi.ResourceOptions(protect=True))'
    stack = written(protected)
    stack.up()
    stack.write(next_program)

    with pytest.raises(QuorateError, match=r"net.*protected"):
        stack.up()
    with pytest.raises(QuorateError, match=r"net.*protected"):
        stack.destroy()
    assert [vpc for vpc in boto("ec2").describe_vpcs()["Vpcs"] if not vpc["IsDefault"]]

    stack.write(protected.replace("True", "False"))
    stack.up()


def test_a_retain_on_delete_resource_is_removed_only_from_the_pulumi_state(
    written: Callable[[str], Any], boto: Callable[[str], Any]
) -> None:
    stack = written('aws.ec2.Eip("ip", opts=pulumi.ResourceOptions(retain_on_delete=True))')
    stack.up()
    stack.write("")
    assert stack.up() == {"delete": ["ip"]}

    (left,) = boto("ec2").describe_addresses()["Addresses"]
    boto("ec2").release_address(AllocationId=left["AllocationId"])


def test_a_changed_resource_dependency_is_saved_and_orders_later_deletions(
    written: Callable[[str], Any],
) -> None:
    program = VPC + 'aws.ec2.Eip("ip", opts=pulumi.ResourceOptions({more}))'
    stack = written(program.format(more=""))
    stack.up()
    stack.write(program.format(more="depends_on=[vpc]"))
    assert stack.up() == {}

    stack.events.clear()
    stack.destroy()
    assert order(stack) == ["delete ip", "delete net"]


def test_replacing_a_vpc_also_replaces_its_subnets_and_route_tables(
    written: Callable[[str], Any], boto: Callable[[str], Any]
) -> None:
    program = """
        vpc = aws.ec2.Vpc("net", cidr_block="{net}.0.0/16")
        cidr = "{net}.1.0/24"
        subnet = aws.ec2.Subnet("a", vpc_id=vpc.id, cidr_block=cidr, availability_zone_id="use1-az1")
        table = aws.ec2.RouteTable("private", vpc_id=vpc.id)
        aws.ec2.RouteTableAssociation("a", route_table_id=table.id, subnet_id=subnet.id)
    """
    stack = written(program.format(net="10.1"))
    stack.up()
    stack.write(program.format(net="10.2"))

    assert stack.up() == {"replace": ["a", "a", "net", "private"]}
    subnets = [
        subnet
        for subnet in boto("ec2").describe_subnets()["Subnets"]
        if subnet["CidrBlock"].startswith("10.")
    ]
    assert [subnet["CidrBlock"] for subnet in subnets] == ["10.2.1.0/24"]
