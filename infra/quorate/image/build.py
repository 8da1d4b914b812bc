"""Build a node image: a disk with its boot files, or an AMI with its manifest."""

from __future__ import annotations

import json
import secrets
import shutil
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from quorate._version import __version__
from quorate.client.programs import output_of
from quorate.errors import Failed
from quorate.image import contents
from quorate.image.amis import ImageRegion
from quorate.image.base import USER, base_disk, require_local_architecture
from quorate.image.build_paths import AMI_BYTES, BuildPaths, NodeDisk, digest
from quorate.image.builder import caller_network, imds_v2_command
from quorate.image.builder_subnet import choose_subnet, needs_public_address
from quorate.image.bundle import make_bundle
from quorate.image.engine_versions import known_faults, read_engine, require_tested_engine
from quorate.image.leftovers import remove_leftovers
from quorate.image.packer import Packer
from quorate.image.pin import mismatched_pins
from quorate.image.platforms import read_platform
from quorate.image.project_tasks import tasks_digest
from quorate.image.sharing import check_sharing
from quorate.image.ssm_agent import fetch_ssm_agent
from quorate.image.variables import read_list, read_variables
from quorate.resources import source_checkout
from quorate.settings.schema.network import ExistingNetwork

ROLES = ("manager", "worker")
SSH_TIMEOUT = "30m"
"""Allows for a VM without KVM on a busy host. EC2 builds use the template's timeout."""
_MAX_STACK_TAGS = 36
"""An AMI can have 50 tags, and Quorate sets up to 14."""
_TAGS_DENIED = b"not authorized to perform: ec2:CreateTags"
Say = Callable[[str], None]


@dataclass(frozen=True)
class Workshop:
    """The build environment: output paths, Packer, the progress callback and the project's inputs."""

    paths: BuildPaths
    packer: Packer
    say: Say
    pip: Path | None = None
    tasks: Path | None = None
    tags: Mapping[str, str] = field(default_factory=dict)
    network: ExistingNetwork | None = None


class _TagsDenied(Failed):
    """A build that failed because the caller may not set the stack's tags."""


def build_disk(
    shop: Workshop,
    role: str,
    *,
    accelerator: str = "tcg",
    fresh_base: bool = False,
    without_ssm_agent: bool = False,
) -> NodeDisk:
    """Build a node disk for local VMs. The previous disk is kept until the new one is complete.

    Unlike an AMI, the disk does not need the SSM agent, and omits it if no version is pinned.
    """
    platform = read_platform(shop.packer.vars_folder)
    require_local_architecture(platform)
    _require_valid_pins(shop, {"engine"}, without_ssm_agent=without_ssm_agent)
    pinned = bool(read_variables("access", shop.packer.vars_folder).get("ssm_agent_sha256"))
    with shop.paths.one_build():
        work = shop.paths.work
        base = base_disk(shop.paths, shop.say, fresh=fresh_base, platform=platform)
        variables = _variables(shop, role, without_ssm_agent=without_ssm_agent or not pinned) | {
            "base_disk": str(base.image),
            "base_disk_sha256": f"sha256:{digest(base.image)}",
            "base_kernel": str(base.kernel),
            "base_initrd": str(base.initrd),
            "output_directory": str(work / "output"),
            "accelerator": accelerator,
            "ssh_timeout": SSH_TIMEOUT,
            "ssh_username": USER,
            "ssh_private_key_file": str(base.key),
        }
        shop.packer.build("qemu", work, variables, shop.say)
        making = NodeDisk(work / "disk")
        making.folder.mkdir()
        shop.say("disk: compressing, inspecting and writing the bill of materials")
        output_of(["qemu-img", "convert", "-c", "-O", "qcow2", work / "output/disk.qcow2", making.image])
        with contents.mounted(making.image, work) as root:
            contents.take_kernel(root, making.folder)
            bill = contents.bill_of_materials(root, f"quorate-{role}", variables["build_time"])
        contents.write_json(making.bill_of_materials, bill)
        contents.write_json(making.manifest, _manifest(variables) | {"disk": _disk_facts(making)})
        disk = shop.paths.disk(role)
        shutil.rmtree(disk.folder, ignore_errors=True)
        making.folder.rename(disk.folder)
        return disk


def build_ami(shop: Workshop, role: str, *, without_ssm_agent: bool = False, built_for: str = "") -> Path:
    """Build an AMI without publishing it, and return the path of its manifest.

    The bill of materials is written next to the manifest.
    """
    try:
        return _build_ami(shop, role, without_ssm_agent=without_ssm_agent, built_for=built_for)
    except _TagsDenied:
        shop.say("warning: ec2:CreateTags was denied, so the build starts again without the stack's tags")
    return _build_ami(replace(shop, tags={}), role, without_ssm_agent=without_ssm_agent, built_for=built_for)


def _build_ami(shop: Workshop, role: str, *, without_ssm_agent: bool, built_for: str) -> Path:
    _require_valid_pins(shop, {"base", "engine"}, without_ssm_agent=without_ssm_agent)
    settings = shop.packer.given("region")
    check_sharing(shop.packer.vars_folder, settings["region"], shop.say)
    with shop.paths.one_build(AMI_BYTES):
        launch = _launch_variables(shop)
        network = shop.packer.environment.get("QUORATE_CALLER_CIDR") or settings.get("caller_cidr", "")
        caller = caller_network("" if network == "auto" else network, settings.get("ssh_interface", ""))
        shop.say(f"builder: allowing SSH only from {caller}")
        variables = _variables(shop, role, without_ssm_agent=without_ssm_agent) | launch
        if built_for:
            variables["built_for"] = built_for
        variables["caller_cidr"] = str(caller)
        variables["imds_v2_command"] = imds_v2_command(settings["region"], variables["build"])
        manifest = shop.paths.top / f"ami-{role}.json"
        try:
            shop.packer.build("amazon-ebs", shop.paths.work, variables, shop.say)
            document = _manifest(variables) | {"amis": _amis(Path(variables["manifest"]))}
            bill = contents.bill_of_materials(
                contents.unpacked(Path(variables["installed"])), f"quorate-{role}", variables["build_time"]
            )
            contents.write_json(manifest.with_suffix(".sbom.cdx.json"), bill)
            contents.write_json(manifest, document)
        except BaseException as error:
            regions = [settings["region"], *read_list("copy_to_regions", "region", shop.packer.vars_folder)]
            log = shop.packer.log_in(shop.paths.work)
            clear = remove_leftovers(regions, _name(variables), variables["build"], log, shop.say)
            if isinstance(error, KeyboardInterrupt) and not clear:
                raise KeyboardInterrupt("resources that may remain in AWS are listed above") from error
            if isinstance(error, Failed) and shop.tags and log.exists() and _TAGS_DENIED in log.read_bytes():
                raise _TagsDenied(*error.args) from error
            raise
        return manifest


def _require_valid_pins(shop: Workshop, used: set[str], *, without_ssm_agent: bool) -> None:
    """Reject an untested engine, and pins that do not match the platform, before anything is created."""
    source = shop.packer.vars_folder
    engine = read_engine(source)
    require_tested_engine(engine["engine_version"], engine["allow_untested_engine"])
    if faults := known_faults(engine["engine_version"]):
        shop.say(f"warning: {faults}. Run `quorate image pin engine`")
    for pin in mismatched_pins(source):
        if pin in used or (pin == "ssm-agent" and not without_ssm_agent):
            raise Failed(
                f"the {pin} pin does not match {read_platform(source)} with engine_source "
                f'"{engine["engine_source"]}". Run `quorate image pin {pin}`'
            )


def _launch_variables(shop: Workshop) -> dict[str, str]:
    """Return the build instance's root device, tags and subnet, before any resource is created."""
    tags = list(shop.tags.items())
    if omitted := dict(tags[_MAX_STACK_TAGS:]):
        shop.say(
            f"warning: an image takes {_MAX_STACK_TAGS} of the stack's tags; omitting {', '.join(omitted)}"
        )
    variables = {
        "root_device_name": _base_root_device(shop),
        "stack_tags": json.dumps(dict(tags[:_MAX_STACK_TAGS]), ensure_ascii=False),
    }
    given = shop.packer.given("region")
    region = ImageRegion.of(given["region"])
    if subnet := choose_subnet(region.describe, region.name, given, shop.network):
        shop.say(f"builder: launching in {subnet['SubnetId']}")
        variables["subnet_id"] = subnet["SubnetId"]
    if (subnet or given.get("subnet_id")) and needs_public_address(given):
        variables["request_public_address"] = "true"
    return variables


def _base_root_device(shop: Workshop) -> str:
    """Raise Failed if the pinned base AMI is unavailable."""
    pinned = read_variables("base", shop.packer.vars_folder)
    owner = pinned["source_ami_owner"]
    name = pinned["source_ami_name"]
    region = ImageRegion.of(read_variables("region", shop.packer.vars_folder)["region"])
    device = region.root_device(owner, name)
    if device is None:
        raise Failed(
            f"no base image: account {owner} has no available AMI {name} in {region.name}. "
            "Pin another: quorate image pin base"
        )
    return device


def _variables(shop: Workshop, role: str, *, without_ssm_agent: bool) -> dict[str, str]:
    work = shop.paths.work
    shop.say("agent: locked dependencies")
    platform = read_platform(shop.packer.vars_folder)
    bundle = make_bundle(work / "bundle", shop.pip, platform=platform)
    package = (
        None
        if without_ssm_agent
        else fetch_ssm_agent(read_variables("access", shop.packer.vars_folder), work)
    )
    if package is None:
        shop.say("this image has no SSM agent: you will not be able to connect to its nodes")
    return {
        "role": role,
        "debian_release": platform.release,
        "architecture": platform.architecture,
        "engine_package": read_engine(shop.packer.vars_folder)["engine_package"],
        "revision": revision(),
        "build": secrets.token_hex(8),
        "build_time": datetime.now(UTC).strftime("%Y%m%dT%H%M%SZ"),
        "bundle": str(bundle.archive),
        "ssm_agent_package": str(package or ""),
        "tasks_file": str(shop.tasks or ""),
        "tasks_digest": tasks_digest(shop.tasks),
        "manifest": str(work / "packer-manifest.json"),
        "installed": str(work / "installed.tar"),
    }


def revision() -> str:
    """Return the checkout's git revision, with `-dirty` if files changed, or else Quorate's version."""
    checkout = source_checkout()
    if checkout is None or not (checkout / ".git").exists() or not shutil.which("git"):
        return __version__
    git = ["git", "-C", str(checkout)]
    found = output_of([*git, "rev-parse", "--short=12", "HEAD"]).strip()
    return found + ("-dirty" if output_of([*git, "status", "--porcelain"]).strip() else "")


def _manifest(variables: Mapping[str, str]) -> dict[str, Any]:
    """Convert Packer's manifest to Quorate's stable format."""
    build = json.loads(Path(variables["manifest"]).read_text())["builds"][-1]
    return {
        "schema": 1,
        "name": _name(variables),
        **build["custom_data"],
    }


def _name(variables: Mapping[str, str]) -> str:
    """Return the image's name, as the template gives it."""
    return f"quorate-{variables['role']}-{variables['build_time']}"


def _amis(packer_manifest: Path) -> dict[str, str]:
    """Map regions to AMI IDs, from Packer's `region:ami,region:ami`."""
    build = json.loads(packer_manifest.read_text())["builds"][-1]
    return dict(pair.split(":", 1) for pair in build["artifact_id"].split(","))


def _disk_facts(disk: NodeDisk) -> dict[str, Any]:
    information = json.loads(output_of(["qemu-img", "info", "--output=json", disk.image]))
    return {
        "file": disk.image.name,
        "sha256": digest(disk.image),
        "bytes": disk.image.stat().st_size,
        "virtual_bytes": information["virtual-size"],
        "kernel_sha256": digest(disk.kernel),
        "initrd_sha256": digest(disk.initrd),
    }
