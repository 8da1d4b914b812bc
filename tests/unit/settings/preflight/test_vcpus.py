"""The vCPUs that preflight counts, beside EC2's own descriptions as moto has recorded them."""

from __future__ import annotations

import re
from typing import Any

from moto.utilities.utils import load_resource

from quorate.settings.preflight.check_quotas import VCPU_QUOTAS, least_vcpus, quota_demands


def test_no_type_is_counted_with_more_vcpus_than_it_has_and_hardly_one_with_fewer() -> None:
    described = load_resource("ec2/resources/instance_types.json")
    real = {
        name: one["VCpuInfo"]["DefaultVCpus"]
        for name, one in described.items()
        if re.split(r"[^a-z]", name)[0] in VCPU_QUOTAS
    }

    assert len(real) > 1000
    assert [name for name, vcpus in real.items() if least_vcpus(name) > vcpus] == []
    fewer = [
        name for name, vcpus in real.items() if least_vcpus(name) < vcpus and not name.endswith(".metal")
    ]
    assert len(fewer) < 20


def test_a_pool_counts_with_its_smallest_type_and_not_at_all_under_two_quotas(settings: Any) -> None:
    pools = [
        {"name": "sizes", "min": 2, "max": 3, "instanceTypes": ["m5.2xlarge", "c5.xlarge"]},
        {"name": "mixed", "min": 9, "max": 9, "instanceTypes": ["g5.xlarge", "c5.xlarge"]},
    ]

    demands = quota_demands(settings(workers=pools, egress="endpoints"))

    assert [(one.quota.code, one.first, one.most) for one in demands] == [("L-1216C47A", 10 + 8, 12 + 12)]
