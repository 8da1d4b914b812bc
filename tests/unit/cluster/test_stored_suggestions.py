"""A node's suggestions get the reader's target, and a malformed document stays an ordinary error."""

import pytest

from quorate.client.request_table import RequestTable
from quorate.contract.items import REPORT_ITEM
from quorate.contract.node_reports import NodeReport, node_report_item
from quorate.errors import Unknown
from quorate.suggestions import select_target

from .moto_commands import CLUSTER, REGION, _aws

__all__ = ["_aws"]

FAILURE = "Run `quorate cluster replace i-1`"
MALFORMED = {
    "truncated": f'{{"failure": "{FAILURE}',
    "nested": f'{{"failure": {"[" * 2000}"{FAILURE}"{"]" * 2000}}}',
}


@pytest.fixture
def table(_aws):
    select_target(cluster="prod")
    return RequestTable(CLUSTER, REGION)


def report(table, instance, document):
    table.write(node_report_item("aws", REGION, "123456789012", instance), document=document)


def test_a_command_in_a_nodes_report_selects_the_readers_cluster(table):
    report(table, "i-1", NodeReport(0, FAILURE, 50, 50).to_json())

    expected = "Run `quorate cluster replace i-1 --cluster prod`"
    assert table.node_report("i-1").failure == table.node_reports(["i-1"])["i-1"].failure == expected


@pytest.mark.parametrize("kind", MALFORMED)
def test_a_malformed_report_with_a_command_does_not_hide_the_other_nodes(table, kind):
    report(table, "i-1", MALFORMED[kind])
    report(table, "i-2", NodeReport(0, "disk full", 0, 50).to_json())

    assert list(table.node_reports(["i-1", "i-2"])) == ["i-2"]


@pytest.mark.parametrize("kind", MALFORMED)
def test_a_malformed_item_with_a_command_is_reported_as_invalid(table, kind):
    table.write(REPORT_ITEM, document=MALFORMED[kind])

    with pytest.raises(Unknown, match="invalid table item"):
        table.report()
