"""Preflight's vCPU estimates, compared with EC2's instance type descriptions as recorded by moto."""

from __future__ import annotations

import re
from typing import Any

from moto.utilities.utils import load_resource

from quorate.settings.preflight.check_quotas import VCPU_QUOTAS, minimum_vcpus, quota_demands


def test_preflights_vcpu_estimate_is_never_too_high_and_rarely_too_low() -> None:
    described = load_resource("ec2/resources/instance_types.json")
    real = {
        name: description["VCpuInfo"]["DefaultVCpus"]
        for name, description in described.items()
        if re.split(r"[^a-z]", name)[0] in VCPU_QUOTAS
    }

    assert len(real) > 1000
    assert [name for name, vcpus in real.items() if minimum_vcpus(name) > vcpus] == []
    fewer = [
        name for name, vcpus in real.items() if minimum_vcpus(name) < vcpus and not name.endswith(".metal")
    ]
    assert len(fewer) < 20


def test_the_vcpu_check_uses_a_pools_smallest_type_and_skips_pools_with_two_quotas(settings: Any) -> None:
    pools = [
        {"name": "sizes", "min": 2, "max": 3, "instanceTypes": ["m5.2xlarge", "c5.xlarge"]},
        {"name": "mixed", "min": 9, "max": 9, "instanceTypes": ["g5.xlarge", "c5.xlarge"]},
    ]

    demands = quota_demands(settings(workers=pools, egress="endpoints"))

    assert [(demand.quota.code, demand.first, demand.most) for demand in demands] == [
        ("L-1216C47A", 10 + 8, 12 + 12)
    ]
