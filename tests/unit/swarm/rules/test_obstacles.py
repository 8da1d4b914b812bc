"""A refusal has one line for each obstacle, with a remedy that removes it."""

import pytest

from quorate.contract.forecasts import ServiceForecast
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.requests import Request
from quorate.swarm.rules.refusals import list_obstacles, service_refusals, summarize
from quorate.swarm.rules.termination import Assessment, Outcome, termination_refusals

ROWS, FILES = LocalMount(MountKind.VOLUME, "rows", ("db",)), LocalMount(MountKind.BIND, "/srv/my files")


def holding(*mounts, outcome=Outcome.DATA, **fields):
    return Assessment("i-1", "ip-1", outcome, "holds data", data=mounts, **fields)


def test_each_node_and_service_gets_its_own_line_and_remedy():
    services = [ServiceForecast("db", 1, "pinned", "x"), ServiceForecast("big", 1, "nowhere", "y")]
    protected = holding(ROWS, outcome=Outcome.PROTECTED, group="shop-worker-general")
    code, summary = summarize(
        [*termination_refusals([protected]), *service_refusals(Request("", ""), services)]
    )

    heading, *lines = list_obstacles("the upgrade was refused", summary, summary).split("\n")

    assert (code, heading) == ("protected", "the upgrade was refused:")
    remedies = (
        "shop-worker-general --instance-ids i-1 --no-",
        "--delete-volumes rows",
        "--force",
        "--interrupt",
    )
    assert [remedy in line for remedy, line in zip(remedies, lines, strict=True)] == [True] * 4


@pytest.mark.parametrize(
    ("nodes", "consent", "offers_import", "ending"),
    [
        ([holding(ROWS)], None, True, "--delete-volumes rows"),
        ([holding(ROWS, FILES)], None, False, "--delete-volumes rows '/srv/my files'"),
        ([holding(ROWS, FILES)], [FILES.name], True, "--delete-volumes rows"),
        ([holding(ROWS), holding(ROWS, note="other")], None, False, "--delete-volumes rows"),
        ([holding(ROWS), holding(outcome=Outcome.UNKNOWN, complete=False)], None, False, "without names"),
    ],
)
def test_the_remedy_for_data_covers_all_of_it(nodes, consent, offers_import, ending):
    text = str(next(termination_refusals(nodes, (), consent)))
    assert text.endswith(ending) and ("volume import rows" in text) == offers_import


def test_a_protected_node_whose_data_has_consent_has_one_obstacle():
    assert len(list(termination_refusals([holding(ROWS, outcome=Outcome.PROTECTED)], (), []))) == 1
