"""`quorate image build`: pin, build and publish in one step."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import replace

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options, publish_images
from quorate.cli.image.target import select_region, select_target
from quorate.cli.json_output import print_json
from quorate.errors import UsageError
from quorate.image.variables import own_variables, read_list, write_variables

DESCRIPTION = """\
Pin the versions that are not pinned yet, build the AMIs, and publish them for
the project's cluster. Running nodes do not change. A pin changes only if it
is for another Debian release, architecture or engine source."""
EXAMPLES = """\
quorate image build
quorate image build --check
quorate image build worker --stack staging"""


def parser() -> Parser:
    command = new_parser("quorate image build", DESCRIPTION, EXAMPLES)
    options.add_roles(command, "those that the stack uses")
    options.add_target(command, repeatable=True)
    options.add_build_options(command)
    options.add_without_ssm_agent(command)
    command.add_argument(
        "--keep-versions",
        action="store_true",
        help="Refuse to change the running cluster's Quorate version or major engine version",
    )
    options.add_parameter_options(command)
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt(options.BUILD_INTERRUPTED):
        return _build(parser().parse_args(argv))


def _build(arguments: argparse.Namespace) -> int:
    from quorate.image.build import build_ami
    from quorate.image.compatibility import require_safe_build
    from quorate.image.pin import missing_pins, update_pin
    from quorate.image.sharing import check_sharing

    target = select_target(arguments)
    if not target.clusters and not arguments.no_cluster:
        raise UsageError("no cluster selected. Run this in a project from `quorate init`, or pass --cluster")
    source = options.variables(arguments)
    configured_region = own_variables("region", source).get("region")
    region = configured_region or select_region(target, arguments)
    regions = [region, *read_list("copy_to_regions", "region", source)]
    target.require_regions(regions)
    roles = list(dict.fromkeys(arguments.roles or target.roles))
    pins = [pin for pin in missing_pins(source) if pin != "ssm-agent" or not arguments.without_ssm_agent]
    shop = replace(options.workshop(arguments), tags=target.tags, network=target.network)
    # Refuse before the pins are written. A build prints the warnings itself.
    check_sharing(source, region, shop.say if arguments.check else lambda _: None)
    shop.packer.require_programs()
    require_safe_build(source, regions, target.clusters, roles, keep_versions=arguments.keep_versions)
    if arguments.check:
        plan = {"pins": pins, "roles": roles, "regions": regions, "clusters": target.clusters}
        _print_plan(plan, as_json=arguments.json)
        return 0

    announce_account("images", region)
    if not configured_region:
        write_variables("region", source, {"region": region})
    for pin in pins:
        _, version = update_pin(pin, source, region, keep_version=True)
        shop.say(f"pinned {pin} to {version} in {source.name}")
    if pins:  # The engine was only an estimate.
        require_safe_build(source, regions, target.clusters, roles, keep_versions=arguments.keep_versions)
    manifests = []
    owner = target.clusters[0] if len(target.clusters) == 1 else ""
    for role in roles:
        shop.say(f"building the {role} AMI in {region}")
        manifests.append(
            build_ami(shop, role, without_ssm_agent=arguments.without_ssm_agent, built_for=owner)
        )
    with on_interrupt(publish_images.INTERRUPTED):
        publish_images.publish_for(target, manifests, arguments)
    return 0


def _print_plan(plan: dict[str, list[str]], *, as_json: bool) -> None:
    if as_json:
        print_json({"check": True, **plan})
        return
    print(f"Would pin: {', '.join(plan['pins']) or 'nothing'}")
    print(f"Would build: {', '.join(plan['roles'])} in {', '.join(plan['regions'])}")
    print(f"Would publish for: {', '.join(plan['clusters']) or 'no cluster'}")
