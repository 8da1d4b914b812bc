"""Validate the size, IOPS and throughput of an EBS volume against the limits of its type.

Sources: EC2 API Reference, CreateVolume; EBS User Guide, "Amazon EBS volume types".
"""

from __future__ import annotations

from typing import Any

from moto.ec2.exceptions import EC2ClientError

_SIZES = {
    "gp2": (1, 16384),
    "gp3": (1, 65536),
    "io1": (4, 16384),
    "io2": (4, 65536),
    "st1": (125, 16384),
    "sc1": (125, 16384),
    "standard": (1, 1024),
}
_IOPS = {"gp3": (3000, 80000), "io1": (100, 64000), "io2": (100, 256000)}
_IOPS_PER_GIB = {"gp3": 500, "io1": 50, "io2": 1000}
_THROUGHPUT = {"gp3": (125, 2000)}
_GP3_BASELINE = {"Iops": 3000, "Throughput": 125}


def checked(settings: dict[str, Any]) -> dict[str, Any]:
    """Return an EBS volume's settings with defaults filled in. Raises EC2's error if they are invalid."""
    kind = settings["VolumeType"]
    if kind == "gp3":
        settings = settings | {name: settings[name] or value for name, value in _GP3_BASELINE.items()}
    for name, ranges in (("Size", _SIZES), ("Iops", _IOPS), ("Throughput", _THROUGHPUT)):
        value = settings[name]
        if (value is None) == (kind in ranges):
            problem = "must be specified" if value is None else "is not supported"
            raise EC2ClientError(
                "InvalidParameterCombination", f"The parameter {name} {problem} for {kind} volumes."
            )
        if value is not None and not ranges[kind][0] <= value <= ranges[kind][1]:
            low, high = ranges[kind]
            raise EC2ClientError(
                "InvalidParameterValue", f"{name} of {value} is invalid for {kind}; expected {low} to {high}."
            )
    size = settings["Size"]
    iops = settings["Iops"]
    throughput = settings["Throughput"]
    if iops and iops > max(size * _IOPS_PER_GIB[kind], _IOPS[kind][0]):
        raise EC2ClientError(
            "InvalidParameterValue",
            f"Iops to volume size ratio is too high; maximum is {_IOPS_PER_GIB[kind]}.",
        )
    if throughput and throughput * 4 > iops:
        raise EC2ClientError(
            "InvalidParameterValue", "Throughput (MiBps) to iops ratio is too high; maximum is 0.25."
        )
    return settings
