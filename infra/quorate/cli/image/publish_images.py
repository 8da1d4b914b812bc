"""`quorate image publish`: publish built AMIs."""

from __future__ import annotations

import argparse
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, complain, new_parser, on_interrupt
from quorate.cli.image import options
from quorate.cli.image.target import select_target
from quorate.cli.json_output import print_json
from quorate.errors import Unknown, UsageError
from quorate.image.workspace import images_of
from quorate.project.image_target import Target

INTERRUPTED = "Some images may not be published. Run `quorate image publish` to finish"

DESCRIPTION = """\
Write built AMIs to the SSM parameters, and make the cluster's new instances
boot them. Running nodes and other clusters do not change."""
EXAMPLES = """\
quorate image publish --check
quorate image publish --cluster shop-staging --cluster shop-prod"""


def parser() -> Parser:
    command = new_parser("quorate image publish", DESCRIPTION, EXAMPLES)
    command.add_argument(
        "manifests", nargs="*", metavar="MANIFEST", help="Build manifest (default: the latest of each role)"
    )
    options.add_target(command, repeatable=True)
    options.add_directory(command)
    options.add_parameter_options(command)
    return command


def run(argv: Sequence[str]) -> int:
    with on_interrupt(INTERRUPTED):
        return publish(parser().parse_args(argv))


def publish(arguments: argparse.Namespace) -> int:
    """Publish the given manifests, or those of the last build."""
    output = options.output_directory(arguments)
    built = [path for role in options.ROLES if (path := output / f"ami-{role}.json").exists()]
    manifests = [Path(name) for name in arguments.manifests] or built
    if not manifests:
        raise UsageError(f"no AMI manifest was found in {output}. Run `quorate image build`")
    publish_for(select_target(arguments), manifests, arguments)
    return 0


def publish_for(target: Target, manifests: Sequence[Path], arguments: argparse.Namespace) -> None:
    """Publish, print the result, and warn about each cluster that the images will not reach."""
    from quorate.image.amis import ImageRegion
    from quorate.image.compatibility import require_safe_publication
    from quorate.image.publish import publish as publish_manifests
    from quorate.image.publish import read_manifest

    def open_region(name: str) -> ImageRegion:
        return ImageRegion.of(name).tagging(target.tags, lambda line: complain("quorate image", line))

    regions: set[str] = set()
    for manifest in map(read_manifest, manifests):
        target.require_regions(manifest["amis"])
        regions.update(manifest["amis"])
        require_safe_publication(manifest, target.clusters)
    check = arguments.check
    if not check:
        for region in sorted(regions):
            announce_account("publishing images", region)
    prefixes = {name: target.prefix(arguments.prefix, min(regions), name) for name in target.clusters or [""]}
    outcomes = []
    for prefix in dict.fromkeys(prefixes.values()):
        clusters = [name for name in target.clusters if prefixes[name] == prefix]
        outcomes += publish_manifests(manifests, open_region, prefix, clusters, check=check)
    print_outcomes(outcomes, as_json=arguments.json, check=check)
    for warning in _warnings(target, sorted(regions), prefixes):
        complain("quorate image", warning)


def print_outcomes(outcomes: list[dict[str, Any]], *, as_json: bool, check: bool) -> None:
    """Print the change to each parameter and cluster."""
    if as_json:
        print_json({"parameters": outcomes, "check": check})
        return
    for outcome in outcomes:
        change = f"previously {outcome['previous'] or 'unset'}" if outcome["changed"] else "unchanged"
        print(f"{outcome['region']} {outcome['parameter']}: {outcome['image']} ({change})")
        for cluster in outcome["stacks"]:
            print(
                f"{outcome['region']} {cluster}: new instances {'would' if check else 'will'} boot "
                f"{outcome['image']}"
            )
    if check:
        print("Nothing was changed (--check).")


def _warnings(target: Target, regions: list[str], prefixes: dict[str, str]) -> Iterator[str]:
    from quorate.image.amis import ImageRegion

    if not target.clusters:
        yield "no cluster was selected. To use these images, run `quorate image publish --cluster NAME`"
        return
    for stack in target.stacks:
        for image in images_of(stack).values():
            if image not in [f"resolve:ssm:{prefixes[stack.cluster]}/{role}" for role in options.ROLES]:
                yield f"warning: {stack.file.name} uses {image}, which does not follow this publication"
    stacks = {stack.cluster: stack.name for stack in target.stacks}
    for cluster in target.clusters:
        try:
            if any(ImageRegion.of(region).has_cluster(cluster) for region in regions):
                continue
        except Unknown as error:
            yield f"warning: could not verify that cluster {cluster} exists: {error}"
            continue
        if cluster in stacks:
            yield f"cluster {cluster} is not running yet. Next: pulumi up --stack {stacks[cluster]}"
        else:
            yield (
                f"warning: no cluster named {cluster} is running in {', '.join(regions)}. Unless you are "
                "about to create it, publish again with the name from `pulumi stack output cluster`"
            )
