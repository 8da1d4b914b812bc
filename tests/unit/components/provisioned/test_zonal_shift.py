"""`zonalShift` sets an attribute of one load balancer, in a cloud that has AWS's conditions for it."""

import pytest

from ....provisioning.account import new_account

SMALL = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "deregistrationDelay": 0, "crossZone": True}
WEB = {"name": "web", "port": 80}
SHIFTED = WEB | {"zonalShift": True}
DNS = {"name": "dns", "port": 53, "protocol": "udp", "health": {"port": 53}}
INTERNAL_DNS = DNS | {"from": "vpc"}


@pytest.fixture
def account(tmp_path):
    with new_account(tmp_path, "in process") as made:
        yield made


def shifts(account):
    """Return each load balancer's ARN and attribute, by scheme."""
    elb = account.aws("elbv2")
    found = {}
    for balancer in elb.describe_load_balancers()["LoadBalancers"]:
        arn = balancer["LoadBalancerArn"]
        attributes = elb.describe_load_balancer_attributes(LoadBalancerArn=arn)["Attributes"]
        values = {attribute["Key"]: attribute["Value"] for attribute in attributes}
        found[balancer["Scheme"]] = (arn, values["zonal_shift.config.enabled"])
    return found


@pytest.mark.slow
def test_zonal_shift_is_turned_on_and_off_in_place_for_its_own_load_balancer(account):
    account.warned("up", **SMALL, ingress=[WEB, INTERNAL_DNS])
    before = shifts(account)
    arn, _ = before["internet-facing"]

    account.warned("up", **SMALL, ingress=[SHIFTED, INTERNAL_DNS])
    assert shifts(account) == before | {"internet-facing": (arn, "true")}

    account.warned("up", **SMALL, ingress=[WEB, INTERNAL_DNS])
    assert shifts(account) == before


def test_a_udp_listener_must_be_gone_before_zonal_shift_crosses_zones(account):
    account.warned("up", **SMALL | {"crossZone": False}, ingress=[SHIFTED, DNS])
    writes = account.writes()

    (with_both,) = account.run("up", **SMALL, ingress=[SHIFTED, DNS]).errors
    (in_one_step,) = account.run("up", **SMALL, ingress=[SHIFTED]).errors

    assert "ingress[1].protocol = udp: must be tcp or tls" in with_both
    assert "while the udp listener dns exists" in in_one_step
    assert account.writes() == writes
