"""The tutorial "Create a cluster", with Packer and the Pulumi CLI, and with a lab as the AWS account.

The commands come from the page. tests/package/test_cluster_tutorial.py runs the same steps from a wheel.
"""

from collections.abc import Iterator, Mapping
from typing import TypeVar

from quorate_transcripts import CHECKOUT, pages
from quorate_transcripts.scenarios.common import CHOOSE_WORKER, USE_LAB_AWS, unless
from quorate_transcripts.steps import Run, Scenario, Show, Step, Wait

PAGE = CHECKOUT / "docs/start/cluster.md"

_T = TypeVar("_T")
_ACCOUNT = 'PYTHONPATH="$CHECKOUT" python -m tests.package.simulated_account'
_HEALTHY = Wait("quorate cluster status")

# The keys of these tables are the first words of the page's commands.
_BEFORE: dict[str, Scenario] = {
    "quorate init": (
        Run('"$CHECKOUT/scripts/setup" package'),
        Run('export PULUMI_HOME="$PWD/.pulumi" PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION=true'),
        Run("quorate init account --lab && cd account && quorate lab start"),
        USE_LAB_AWS,
        Run('cd .. && builder="$PWD/builder" && mkdir "$builder"'),
    ),
    "quorate doctor": (
        Run('PATH="$("$CHECKOUT/scripts/setup" pulumi | tail -n 1):$PATH"'),
        Run(f'{_ACCOUNT} prepare "$builder" && PATH="$builder:$PATH"'),
        Run(f'{_ACCOUNT} serve "$builder" &'),
        Wait("grep ssm_agent_url image.pkrvars.hcl"),
    ),
    "quorate cluster status": (_HEALTHY,),
    "quorate cluster deploy": (
        Run("image=$(cd ../account && quorate lab image busybox)"),
        Run('sed -i "s|busybox:stable|$image|" compose.yaml'),
    ),
    "quorate cluster scale": (_HEALTHY, CHOOSE_WORKER),
    "quorate cluster drain": (_HEALTHY,),
    "quorate cluster drill": (_HEALTHY,),
}
_PULUMI_SUMMARY = unless("^Updating", "^Destroying", r"^ +[-+~] \d+ \w+ed$")
_OMIT = {
    "quorate init": unless("^Project", "  created", "^Cluster", "^Estimated"),
    "quorate doctor": unless("^ok: ", "^warning"),
    "quorate image build": unless("s  pinned ", "building the", "/quorate/images", "will boot"),
    "pulumi up": _PULUMI_SUMMARY,
    "pulumi config": _PULUMI_SUMMARY,
    "pulumi destroy": _PULUMI_SUMMARY,
    "quorate cluster deploy": r"^cluster|Z  |will be created",
    "quorate cluster drill": r"^cluster|Z  ",
}
_README = {
    "quorum-layout": "^Best",
    "quorate init": "^Estimated",
    "quorate doctor": "^ok: ",
    "quorate image build": "/quorate/images",
    "pulumi stack init": "^Created",
    "pulumi up": r"^ +\+ \d+ created",
    "quorate cluster scale": "^pool general",
    "quorate cluster drain": ": done",
    "pulumi config": r"^ +~ \d+ updated",
    "pulumi destroy": r"^ +- \d+ deleted",
}


def _tutorial() -> Iterator[Step]:
    for transcript, block in pages.blocks(PAGE.read_text()):
        for command in pages.commands(block):
            yield from _look_up(_BEFORE, command) or ()
            yield Show(transcript, command, omit=_look_up(_OMIT, command), summary=_look_up(_README, command))


def _look_up(table: Mapping[str, _T], command: str) -> _T | None:
    return next((value for start, value in table.items() if command.startswith(start)), None)


CLUSTER: Scenario = tuple(_tutorial())
