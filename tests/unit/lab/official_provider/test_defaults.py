"""The official provider accepts the defaults, and turns them on in a running stack."""

import pytest

from quorate_lab.pulumi_engine import Action

from . import prerequisites as existing
from .configurations import WITH_CBC

HTTPS = {"name": "https", "port": 443, "protocol": "tls", "certificate": existing.certificate}
CHOICES = {"managers": 3, "managersSchedulable": True, "workers": [], "egress": "public", "efs": True}
SWITCHES = (
    *("backup", "pinVolumes", "durableVolumes", "efsBackups", "efsRetain", "managerReserve"),
    *("autoRebalance", "crossZone"),
)
OPT_OUTS = dict.fromkeys(SWITCHES, False) | {"tlsPolicy": WITH_CBC}


@pytest.mark.part("components")
def test_the_official_aws_provider_applies_the_defaults_without_a_replacement(account):
    account.run(
        "up", CHOICES | OPT_OUTS | {"ingress": [HTTPS | {"strictChecks": False, "zonalShift": False}]}
    )
    keys = CHOICES | {"ingress": [HTTPS]}

    changes = account.run("up", keys)

    assert {change.action for change in changes} == {Action.CREATE, Action.UPDATE}
    changed = {change.type.rpartition(":")[2] for change in changes}
    assert changed >= {"Bucket", "LifecyclePolicy", "BackupPolicy", "FileSystem", "LoadBalancer", "Listener"}
    assert account.run("refresh", keys) == account.run("preview", keys) == []
