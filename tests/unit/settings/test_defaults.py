"""Each protection is on where it is valid, has an opt-out, and never makes a valid stack invalid."""

import pytest

from quorate.contract.listeners import PlannedListener
from quorate.settings.changes.ingress import DeployedIngress, check_ingress_changes
from quorate.settings.changes.new_defaults import default_notices
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.defaults import with_defaults, without_defaults
from quorate.settings.parsing import parse_arguments

BASE = {"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678", "managers_schedulable": True}
ONE_ZONE = {"zones": ["use1-az1"], "survive": "node"}
POOL = {"name": "general", "min": 1, "max": 3, "instance_types": ["t3.small"]}
WEB = {"name": "web", "port": 80}
HTTPS = {"name": "https", "port": 443, "protocol": "tls", "domain": "example.com"}
ONE_NODE = {"zones": ["use1-az1"], "survive": "none", "managers": 1}
DNS = {"name": "dns", "port": 53, "protocol": "udp"}
POLICIES = [f"arn:aws:iam::123456789012:policy/own-{number}" for number in range(10)]
SWITCHES = (
    *("backup", "pin_volumes", "durable_volumes", "efs_backups", "efs_retain", "manager_reserve"),
    *("auto_rebalance", "cross_zone"),
)


def parsed(**keys):
    return parse_arguments(BASE | keys, "shop")


def enabled(settings):
    return {key for key in SWITCHES if getattr(settings, key)}


@pytest.mark.parametrize("key", SWITCHES)
def test_an_opt_out_turns_off_only_its_own_protection(key):
    assert enabled(parsed(efs=True, **{key: False})) == set(SWITCHES) - {key}


@pytest.mark.parametrize(
    ("keys", "off"),
    [
        ({"efs": False}, {"efs_backups", "efs_retain"}),
        ({"managers_schedulable": False}, {"manager_reserve"}),
        ({"workers": [POOL]}, {"cross_zone"}),
        (ONE_ZONE, {"cross_zone"}),
        ({"manager_instance_type": "t2.small"}, {"durable_volumes"}),
        ({"manager_policies": POLICIES}, {"durable_volumes"}),
    ],
)
def test_a_protection_is_off_where_it_is_invalid_or_useless(keys, off):
    assert enabled(parsed(**{"efs": True} | keys)) == set(SWITCHES) - off


@pytest.mark.parametrize(
    ("keys", "crosses", "shifts"),
    [
        ({"ingress": [WEB]}, True, [True]),
        ({"ingress": [WEB], **ONE_ZONE}, False, [False]),
        ({"ingress": [WEB, DNS]}, True, [False, False]),
        ({"ingress": [WEB, DNS], "workers": [POOL]}, False, [True, True]),
        ({"ingress": [WEB, DNS | {"sources": "vpc"}]}, True, [True, False]),
        ({"ingress": [WEB | {"zonal_shift": True}, DNS]}, False, [True, False]),
        ({"ingress": [WEB | {"zonal_shift": False}, {"name": "api", "port": 81}]}, True, [False, False]),
    ],
)
def test_zonal_shift_is_chosen_for_each_load_balancer(keys, crosses, shifts):
    settings = parsed(**keys)
    assert (settings.cross_zone, [entry.zonal_shift for entry in settings.ingress]) == (crosses, shifts)


@pytest.mark.parametrize(("crosses", "shifts"), [(False, False), (False, True), (True, False)])
def test_no_default_blocks_the_removal_of_a_udp_listener(crosses, shifts):
    old = PlannedListener(
        **DNS,
        target=53,
        target_group="arn",
        balancer="balancer",
        groups=(),
        sources=("0.0.0.0/0",),
        client_address="preserve",
        health_port=8404,
        health_path="/",
        own_health=False,
    )
    deployed = DeployedStack("shop", ingress=DeployedIngress(listeners=(old,)))
    listener = WEB | ({"zonal_shift": True} if shifts else {})
    settings = parsed(ingress=[listener], **({"cross_zone": True} if crosses else {}))

    assert check_ingress_changes(with_defaults(settings, deployed), deployed.ingress, "quorate") == ()


@pytest.mark.parametrize("keys", [ONE_ZONE, {"ingress": [WEB | {"zonal_shift": True}, DNS]}])
def test_a_deployed_cross_zone_is_not_kept_where_it_is_invalid_or_useless(keys):
    settings = parsed(workers=[POOL], **keys)
    assert not with_defaults(settings, DeployedStack("shop", cross_zone=True)).cross_zone


@pytest.mark.parametrize(
    ("listener", "is_on"),
    [
        (HTTPS, True),
        (HTTPS | {"strict_checks": False}, False),
        (HTTPS | {"port": 8443}, False),
        (HTTPS | {"client_address": "proxy-protocol"}, False),
        (WEB | {"port": 443}, False),
    ],
)
def test_strict_checks_are_on_for_the_listener_that_the_packaged_proxy_serves(listener, is_on):
    assert parsed(ingress=[listener]).ingress[0].strict_checks == is_on


@pytest.mark.parametrize(
    ("keys", "is_announced", "is_interrupted"),
    [
        ({"ingress": [HTTPS]}, True, False),
        ({"ingress": [HTTPS], **ONE_NODE}, True, True),
        ({"ingress": [HTTPS], **ONE_NODE, "workers": [POOL]}, True, False),
        ({"ingress": [HTTPS], "managers_schedulable": False, "workers": [POOL]}, True, True),
        ({"ingress": [HTTPS | {"strict_checks": True}], **ONE_NODE}, False, True),
        ({"ingress": [HTTPS | {"strict_checks": False}], **ONE_NODE}, False, False),
    ],
)
def test_the_preview_says_whether_strict_checks_interrupt_the_only_proxy(keys, is_announced, is_interrupted):
    notices = "\n".join(default_notices(parsed(**keys), "quorate"))

    assert ("quorate:ingress[0].strictChecks is now on by default" in notices) == is_announced
    assert ("interrupts its sites once" in notices) == is_interrupted


def test_defaults_can_be_taken_back_because_they_never_count_as_set():
    settings = without_defaults(parsed(efs=True, ingress=[WEB], pin_volumes=True))
    assert (enabled(settings), settings.ingress[0].zonal_shift) == ({"pin_volumes"}, False)
