"""`http2` turns a listener's ALPN policy on and off, in a cloud that keeps an omitted one as AWS does."""

import pytest

from quorate_lab.cloud.faults import Fault

from ....provisioning.account import new_account

SMALL = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "deregistrationDelay": 0}
HTTPS = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "app.example.com"}
WITH_HTTP2 = SMALL | {"ingress": [HTTPS | {"http2": True}]}
WITHOUT_HTTP2 = SMALL | {"ingress": [HTTPS]}
MODIFY = "elasticloadbalancing:ModifyListener"


@pytest.fixture
def account(tmp_path):
    with new_account(tmp_path, "in process") as made:
        yield made


def listener(account):
    """Return the only listener's ARN and ALPN policy."""
    elb = account.aws("elbv2")
    (balancer,) = elb.describe_load_balancers()["LoadBalancers"]
    (found,) = elb.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]
    return found["ListenerArn"], found.get("AlpnPolicy", [])


def test_http2_is_turned_on_and_off_in_place_and_then_stays_off(account):
    account.warned("up", **WITHOUT_HTTP2)
    arn, policy = listener(account)
    assert policy == []

    account.warned("up", **WITH_HTTP2)
    assert listener(account) == (arn, ["HTTP2Preferred"])

    account.warned("up", **WITHOUT_HTTP2)
    assert listener(account) == (arn, ["None"])

    writes = account.writes()
    account.warned("up", **WITHOUT_HTTP2)
    assert account.writes() == writes


@pytest.mark.slow
def test_http2_is_turned_off_after_an_update_that_failed_once_it_had_written_the_plan(account):
    account.warned("up", **WITH_HTTP2)
    fault = account.cloud.faults.add(Fault("error", MODIFY, code="AccessDenied", status=403))
    assert account.run("up", **WITHOUT_HTTP2).errors
    account.cloud.faults.remove(fault)

    account.warned("up", **WITHOUT_HTTP2)

    assert listener(account)[1] == ["None"]
