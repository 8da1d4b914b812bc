"""`quorate image unpublish`: release the images of a destroyed cluster."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.account import announce_account
from quorate.cli.command import Parser, new_parser, on_interrupt
from quorate.cli.image import options
from quorate.cli.image.target import select_region, select_target
from quorate.cli.json_output import print_json
from quorate.errors import UsageError

DESCRIPTION = """\
Remove a destroyed cluster's labels from the SSM parameters, so that `prune`
can delete its AMIs. Refused while the cluster exists."""
EXAMPLES = """\
quorate image unpublish --check
quorate image unpublish --cluster shop-staging"""


def parser() -> Parser:
    command = new_parser("quorate image unpublish", DESCRIPTION, EXAMPLES)
    options.add_target(command, repeatable=False, optional=False)
    options.add_region(command)
    options.add_parameter_options(command)
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.image.amis import ImageRegion
    from quorate.image.publish import unpublish

    target = select_target(arguments)
    if not target.clusters:
        raise UsageError("no cluster was selected. Pass --cluster NAME")
    cluster = target.clusters[0]
    check = arguments.check
    with on_interrupt("Some labels may remain. Run the command again"):
        region = ImageRegion.of(select_region(target, arguments))
        if not check:
            announce_account("images", region.name)
        labels = unpublish(
            options.ROLES, region, cluster, target.prefix(arguments.prefix, region.name, cluster), check=check
        )
    if arguments.json:
        document = {"cluster": cluster, "region": region.name, "labels": labels, "check": check}
        print_json(document)
        return 0
    for name in labels:
        print(
            f"{'would remove' if check else 'removed'} {name['parameter']}:{name['label']} ({name['image']})"
        )
    if not labels:
        print(f"no images are published for cluster {cluster} in {region.name}")
    return 0
