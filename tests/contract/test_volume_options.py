"""The `driver_opts` of a durable volume."""

import botocore.session
import pytest

from quorate.contract.volume_options import VolumeOptions, parse_options


def test_durable_volume_driver_options_are_unchanged_after_parsing_and_formatting():
    given = {"size": "100", "iops": "8000", "throughput": "2000", "zone": "use1-az4", "snapshots": "none"}
    assert parse_options(given) == VolumeOptions(100, "gp3", 8000, 2000, "use1-az4", "none")
    assert parse_options(given).to_driver_opts() == given


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({}, "missing option size"),
        ({"size": "20G"}, "invalid size '20G': expected a whole number from 1 to 65536 GiB"),
        ({"size": "٢"}, "invalid size"),
        ({"size": "0"}, "invalid size"),
        ({"size": "1", "Size": "2"}, "unknown option 'Size'"),
        ({"size": "1", "type": "standard"}, "invalid type"),
        ({"size": "20", "type": "st1"}, "from 125 to 16384 GiB"),
        ({"size": "20", "type": "io2"}, "missing option iops"),
        ({"size": "20", "type": "gp2", "iops": "100"}, "has no option iops"),
        ({"size": "10", "iops": "5001"}, "from 3000 to 5000 for 10 GiB"),
        ({"size": "10", "throughput": "751"}, "from 125 to 750 MiB/s at 3000 IOPS"),
        ({"size": "10", "zone": "us-east-1a"}, "expected a zone ID"),
        ({"size": "10", "snapshots": "weekly"}, "daily, hourly, none"),
        ({"size": "10", "owner": "postgres:postgres"}, 'expected "UID:GID"'),
        ({"size": "10", "owner": "1000"}, 'expected "UID:GID"'),
        ({"size": "10", "owner": "1:4294967295"}, "up to 2147483647"),
    ],
)
def test_an_invalid_durable_volume_option_is_rejected_with_its_name_and_limits(given, message):
    with pytest.raises(ValueError, match=message):
        parse_options(given)


def test_durable_volume_size_limits_match_those_in_the_ec2_api_documentation():
    request = botocore.session.Session().get_service_model("ec2").shape_for("CreateVolumeRequest")
    documentation = request.members["Size"].documentation.replace(",", "").replace(" ", "")
    for kind, lowest, highest in (("gp3", 1, 65536), ("gp2", 1, 16384), ("io1", 4, 16384), ("io2", 4, 65536)):
        assert f"{kind}:<code>{lowest}-{highest}</code>" in documentation
        iops = {"iops": "100"} if kind.startswith("io") else {}
        for size in (lowest, highest):
            parse_options({"size": str(size), "type": kind, **iops})
        for size in (lowest - 1, highest + 1):
            with pytest.raises(ValueError, match="invalid size"):
                parse_options({"size": str(size), "type": kind, **iops})
