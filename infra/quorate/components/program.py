"""The standard Pulumi program: one cluster, configured by the stack."""

from __future__ import annotations

import pulumi

from quorate.components.cluster import Cluster
from quorate.components.lookup.stack_settings import load_settings
from quorate.components.program_end import end_when_interrupted, refuse
from quorate.errors import QuorateError


def run_program(opts: pulumi.ResourceOptions | None = None) -> Cluster:
    """Declare the cluster that the stack configuration describes, and export its outputs."""
    end_when_interrupted()
    try:
        settings, region, existing_vpc = load_settings(opts)
    except QuorateError as error:
        refuse(str(error))
    cluster = Cluster(settings.cluster, settings, region, existing_vpc, opts)
    cluster.export_outputs()
    return cluster
