"""The built-in instance sizes and prices."""

import pytest
from moto.ec2.models.instance_types import INSTANCE_TYPES

from quorate.contract.architectures import architecture_of
from quorate.layout.cost import LIST_PRICES, SIZES


def test_the_planners_instance_sizes_and_architectures_match_ec2():
    for name, (cpus, gib) in SIZES.items():
        actual = INSTANCE_TYPES[name]
        assert (actual["VCpuInfo"]["DefaultVCpus"], actual["MemoryInfo"]["SizeInMiB"]) == (
            cpus,
            gib * 1024,
        ), name
        assert architecture_of(name) in actual["ProcessorInfo"]["SupportedArchitectures"]


def test_the_planners_prices_within_an_instance_family_are_proportional_to_memory():
    per_gib = {name: LIST_PRICES.instances[name] / gib for name, (_, gib) in SIZES.items()}
    for name, price in per_gib.items():
        assert price == pytest.approx(per_gib[name.split(".")[0] + ".large"], rel=0.005), name
