"""Loads the stack's settings from Pulumi and AWS, before any resource is declared."""

from __future__ import annotations

import re
from dataclasses import replace

import pulumi
import pulumi_aws as aws
from pulumi.runtime.config import CONFIG, get_config_env

from quorate.components.instance_sizes import read_instance_sizes
from quorate.components.invokes import ask_aws, is_absent
from quorate.components.living_stack import read_living_stack
from quorate.components.run_preflight import run_preflight
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.zone_types import ZoneId, ZoneName
from quorate.settings import (
    Region,
    Settings,
    check_changes,
    check_image_keys,
    check_names,
    check_policies,
    check_zones,
    parse,
)
from quorate.settings.ingress_changes import check_ingress_changes
from quorate.settings.preflight.vpc_facts import VpcFacts

UNVERSIONED = re.compile(r"resolve:ssm:([^:]+)")
"""An image that is named by a parameter, without a label or version of it."""


def load_settings() -> tuple[Settings, Region, VpcFacts | None]:
    """Returns the stack's settings, its region and the VPC of `network`, if any.

    They are checked against one another, against the living stack, and by preflight.
    Every refusal is raised here, as an error after the first declared resource leaves that resource behind.
    """
    project = "quorate"
    # the CLI hands the configuration over in the environment, an embedding program through the runtime
    config = {**get_config_env(), **CONFIG.get()}
    if f"{project}:zones" not in config:
        project = pulumi.get_project()
    settings = parse(config, project=project, stack=pulumi.get_stack())
    region = _read_region()
    check_zones(settings, region, project)
    check_policies(settings, region, project)
    check_image_keys(settings, region, project)
    cluster = settings.cluster or f"{pulumi.get_project()}-{pulumi.get_stack()}"
    living = read_living_stack(cluster)
    check_names(living, cluster, region.name, project)
    for line in check_changes(settings, living, project):
        pulumi.log.info(line)
    for line in check_ingress_changes(settings, living.ingress, project):
        pulumi.log.warn(line)
    images = {key: _published_for(cluster, getattr(settings, key)) for key in ("image", "worker_image")}
    settings = settings.model_copy(update={"cluster": cluster, **images})
    vpc = run_preflight(settings, region, first_up=not living.cluster)
    return settings, replace(region, instance_sizes=read_instance_sizes(settings, project)), vpc


def _published_for(cluster: str, image: str) -> str:
    """Returns the image as the launch templates name it: a parameter with the label of this cluster.

    `scripts/build-image publish --stack` moves the label. Without it the next instance would boot whatever
    was published last, be it for another stack. While there is no such label, the present version stays.
    """
    unversioned = UNVERSIONED.fullmatch(image)
    if unversioned is None:
        return image
    parameter, label = unversioned[1], ClusterNames(cluster).image_label
    if _read_parameter(f"{parameter}:{label}", f"whether {parameter} has the label {label}") is not None:
        return f"{image}:{label}"
    found = _read_parameter(parameter, f"what {parameter} names")
    if found is None:
        # Preflight says so, together with whatever else is lacking.
        return image
    pulumi.log.warn(
        f"{parameter} has no label {label}: new nodes boot {found.value}, its version {found.version}, "
        f"until you run `scripts/build-image publish --stack {cluster}` and then `pulumi up`"
    )
    return f"{image}:{found.version}"


def _read_parameter(name: str, what: str) -> aws.ssm.GetParameterResult | None:
    def ask() -> aws.ssm.GetParameterResult | None:
        try:
            return aws.ssm.get_parameter(name=name)
        except Exception as error:  # as in ask_aws
            if not is_absent(error):
                raise
            return None

    return ask_aws(what, ask)


def _read_region() -> Region:
    zones = ask_aws("which zones there are", aws.get_availability_zones)
    return Region(
        name=zones.region,
        partition=ask_aws("its partition", aws.get_partition).partition,
        account=ask_aws("whose account this is", aws.get_caller_identity).account_id,
        zones={
            ZoneId(zone_id): ZoneName(name) for zone_id, name in zip(zones.zone_ids, zones.names, strict=True)
        },
    )
