"""The previous release takes today's CLI and agents for current ones, as it must during an upgrade.

It treats a document without a capability field as that of an older peer, and then refuses some work.
"""

import json
import subprocess
import sys

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.reporting.report import Reporter
from quorate.agent.steward.state.decision import Decision
from quorate.cluster.playbooks.run_playbook import task_options
from quorate.contract.forecasts import DrainForecast
from quorate.contract.inventory import write_inventory
from quorate.contract.peers import PREVIOUS_COMMIT
from quorate.contract.requests import KINDS, Request
from quorate.swarm.volume_copy import receive_command

from ..unit.agent.scenes import snapshot_of, whole
from ..unit.agent.steward.reporting.report_ledger import ReportLedger
from .document_kinds import READERS_UNTIL_0_8
from .record_documents import as_json, documents
from .released_code import REPOSITORY, extract_release
from .released_fields import released_fields

EVALUATE = """
import dataclasses, json, pathlib, sys
from pkgutil import resolve_name
import quorate

assert pathlib.Path(quorate.__file__).is_relative_to(pathlib.Path.cwd())
values = [(resolve_name(name), arguments) for name, *arguments in json.load(sys.stdin)]
results = [value(*arguments) if arguments else value for value, arguments in values]
json.dump(results, sys.stdout, default=dataclasses.asdict)
"""
READERS = {kind: reader for reader, kind in READERS_UNTIL_0_8.items()}


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    """Evaluates calls in the previous release. A call is a list of a name and any arguments."""
    source = extract_release(PREVIOUS_COMMIT, tmp_path_factory.mktemp("release"))

    def evaluate(*calls):
        command = [sys.executable, "-c", EVALUATE]
        return json.loads(subprocess.check_output(command, input=json.dumps(calls), cwd=source, text=True))

    return evaluate


def test_it_reads_each_kind_of_document_as_it_is_read_today(released):
    written = [(kind, document, as_json(value)) for kind, document, value in documents() if kind in READERS]

    results = released(*([READERS[kind], document] for kind, document, _ in written))

    for (kind, _, value), result in zip(written, results, strict=True):
        assert released_fields(value, result) == result, kind


def test_it_finds_its_own_protocol_in_a_request_and_a_forecast(released):
    protocol, request, forecast = released(
        ["quorate.contract.requests:PROTOCOL"],
        [READERS["request"], Request("id", "drain").to_json()],
        [READERS["forecast"], DrainForecast("id").to_json()],
    )

    assert (request["protocol"], forecast["protocol"]) == (protocol, protocol)


def test_it_finds_support_for_jobs_in_a_report_and_for_drills_in_an_inventory(released):
    ledger = ReportLedger()
    Reporter(ledger, Journal("steward")).report(snapshot_of(whole()), Decision(), ())

    report, has_drills = released(
        [READERS["report"], ledger.reports[0].to_json()],
        ["quorate.contract.inventory:has_feature", write_inventory([]), "drill"],
    )

    assert (report["runs_jobs"], report["limits_jobs"], has_drills) == (True, True, True)


def test_both_releases_know_the_kinds_of_request_that_the_other_sends(released):
    (kinds,) = released(["quorate.contract.requests:KINDS"])

    assert task_options({"kind": "rebalance"})["kind"] in kinds
    assert set(kinds) <= set(KINDS)


def test_both_releases_run_the_same_module_to_fill_a_volume(released):
    (command,) = released(["quorate.swarm.volume_copy:receive_command", "volume", "digest"])

    assert receive_command("volume", "digest") == command
    assert (REPOSITORY / "infra" / command[2].replace(".", "/")).with_suffix(".py").is_file()
