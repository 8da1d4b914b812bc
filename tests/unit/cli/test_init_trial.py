"""A new trial is cheap, and fits the quota of a new account."""

import re

from quorate.cli.cost import cost_document
from quorate.project.init.blueprint import TRIAL, Blueprint
from quorate.project.init.files import render, stack_settings
from quorate.resources import resource_path
from quorate.settings.preflight.check_quotas import minimum_vcpus, quota_demands


def settings(**choices):
    blueprint = Blueprint("shop", "trial", TRIAL, "us-east-1", ("use1-az1",), "example.com", **choices)
    return stack_settings(blueprint, render(blueprint, ""))


def test_a_trial_with_a_domain_costs_under_50_usd_and_fits_5_vcpus():
    trial = settings(for_application=True)
    (demand,) = quota_demands(trial)  # A NAT gateway would add one for Elastic IPs.
    builder = re.search(r'instance_type = .*"(.+)"', resource_path("images/packer/node.pkr.hcl").read_text())[
        1
    ]
    assert cost_document(trial)["monthly"] < 50
    assert max(demand.most, demand.first + minimum_vcpus(builder)) <= demand.quota.default == 5


def test_only_an_applications_cluster_allows_all_outbound_tcp():
    (rule,) = settings(for_application=True).egress_rules
    assert (rule.to, rule.protocol, rule.ports) == ("0.0.0.0/0", "tcp", (1, 65535))
    assert settings().egress_rules == ()
