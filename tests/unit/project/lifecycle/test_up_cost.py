"""`quorate up` itemizes the estimate of the Pulumi program."""

import json
from pathlib import Path

import pytest

from quorate.cli.lifecycle import up
from quorate.cli.lifecycle.console import TerminalConsole
from quorate.contract.cost_report import REPORT_PREFIX, REPORT_VARIABLE
from quorate.errors import Failed
from quorate.project.lifecycle.consent import Review
from quorate.project.lifecycle.open_project import open_account
from quorate.project.lifecycle.preview import Preview
from quorate.project.lifecycle.pulumi_stack import StackState
from quorate.pulumi_project import find_project
from quorate.settings.cost.estimate import estimate
from quorate.settings.parsing import parse_arguments

from .account_resources import publish

SHOP = {"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678"}


def report(operator, costs):
    """Let the program of a deployed cluster report these costs, if `up` asks for them."""
    publish(operator)
    operator.set_state(operator.create_table("shop-trial"), cluster="shop-trial")
    messages = (REPORT_PREFIX + json.dumps({cluster: cost}) for cluster, cost in costs.items())
    diagnostics = [{"severity": "info", "message": message} for message in messages]
    Path("preview.json").write_text(json.dumps({"diagnostics": diagnostics}))
    pulumi = Path("../pulumi")
    pulumi.write_text(pulumi.read_text().replace("preview*)", f'preview*) [ "${REPORT_VARIABLE}" ] &&'))


def test_a_check_itemizes_the_programs_estimate_even_without_changes(operator, capsys):
    cost = estimate(parse_arguments(SHOP | {"managers": 5}, "shop")).to_json(previous=166.25)
    report(operator, {"shop-trial": cost})

    up.run(["--check", "--json"])

    output = capsys.readouterr()
    assert json.loads(output.out)["cost"] == cost
    assert "Estimated monthly cost: 201.42 USD (previously 166.25)\n  managers (t3.small) " in output.err


def test_a_refused_check_itemizes_the_estimate_first(operator, capsys):
    cost = estimate(parse_arguments(SHOP | {"managers": 5}, "shop")).to_json(previous=166.25)
    report(operator, {"shop-trial": cost})
    pulumi = Path("../pulumi")
    pulumi.write_text(pulumi.read_text().replace("preview.json ;;", "preview.json; exit 1 ;;"))

    with pytest.raises(Failed, match="pulumi preview"):
        up.run(["--check"])

    assert "201.42 USD (previously 166.25)\n  managers (t3.small) " in capsys.readouterr().out


def test_a_check_itemizes_each_cluster_of_the_program(operator, capsys):
    cost = estimate(parse_arguments(SHOP, "shop")).to_json()
    report(operator, {"shop-trial": cost, "green": cost})

    up.run(["--check", "--json"])

    output = capsys.readouterr()
    assert list(json.loads(output.out)["costs"]) == ["shop-trial", "green"]
    assert "Estimated monthly cost of cluster green: 166.25 USD" in output.err


def test_a_cost_that_only_a_later_preview_shows_needs_consent(operator, capsys):
    stack = find_project().stack()
    review = Review(TerminalConsole(up.parser().parse_args([])), allowed=[])
    preview = Preview(costs={"shop-trial": estimate(parse_arguments(SHOP, "shop")).to_json()})
    arguments = (stack, open_account(stack), preview, StackState({"deployment": {}}))

    with pytest.raises(Failed, match="Pass --yes"):
        review.revise(*arguments)
    review.revise(*arguments)

    assert capsys.readouterr().out.count("Estimated monthly cost: 166.25 USD") == 1


def test_an_estimate_in_which_pulumi_has_masked_a_secret_does_not_stop_up(operator, capsys):
    report(operator, {"shop-trial": estimate(parse_arguments(SHOP, "shop")).to_json()})
    preview = Path("preview.json")
    preview.write_text(preview.read_text().replace("166", "[secret]"))

    assert up.run(["--check"]) == 0
