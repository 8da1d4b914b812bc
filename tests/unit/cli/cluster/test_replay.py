"""`cluster scaling --replay` evaluates labels on a recording or a range query, without a cluster."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest

from quorate.cli.cluster import main as cluster_command
from quorate.errors import UsageError

BEGIN = 1_800_000_000
TIMES = range(BEGIN, BEGIN + 1800, 15)
POOL = {"name": "general", "nodes": 2, "wanted": 2, "minimum": 2, "maximum": 9, "reason": ""}
Replay = Callable[..., Any]


def load(at: int) -> float:
    return 3.0 if 300 <= at - BEGIN < 900 else 0.4


def report(at: int) -> str:
    """Return one line of a recording in which `web` always has two replicas."""
    web = {"name": "web", "replicas": 2, "running": 2, "reason": "", "cpus": 0.5, "memory": 0}
    web |= {"labels": {"cpu": "50%", "max": "20"}, "load": {"cpu": load(at)}}
    pool = {**POOL, "node_cpus": 1, "node_memory": 2**30}
    rest = {"decisions": [], "notes": [], "left_out": 0, "nodes": 2}
    return json.dumps(
        {"schema": 1, "at": at, "leader": "m", "epoch": 1, "services": [web], "pools": [pool]} | rest
    )


def range_query(**series: dict[str, str]) -> str:
    """Return a Prometheus response with samples a minute apart. Each series has half the load, in cores."""
    values = [[at, str(load(at) / 4)] for at in TIMES[::4]]
    result = [{"metric": labels, "values": [*values, [TIMES[-1], "NaN"]]} for labels in series.values()]
    return json.dumps({"status": "success", "data": {"resultType": "matrix", "result": result}}, indent=1)


RECORD = "\n".join(map(report, TIMES))
QUERY = range_query(a={"service": "web", "task": "a"}, b={"service": "web", "task": "b"})


@pytest.fixture
def replay(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Replay:
    def run(content: str, *options: str) -> Any:
        (tmp_path / "load").write_text(content)
        assert cluster_command.run(["scaling", "--replay", str(tmp_path / "load"), *options]) == 0
        printed = capsys.readouterr()
        return json.loads(printed.out) if "--json" in options else printed.out + printed.err

    return run


def changes(document: Any) -> list[tuple[float, int]]:
    return [(change["at"] - BEGIN, change["replicas"]) for change in document["services"][0]["changes"]]


def test_scaling_replay_uses_the_recorded_scale_labels_or_the_given_overrides(replay: Replay) -> None:
    own = replay(RECORD, "--json")
    assert changes(own) == [(300, 4), (315, 6), (1185, 1)]
    assert [(at - BEGIN, nodes) for at, nodes in own["nodes"]] == [(0, 2), (300, 2), (315, 3), (1185, 2)]
    (web,) = own["services"]
    assert (web["recorded_replica_hours"], web["seconds_above_target"]) == (1.0, 30)
    other = replay(RECORD, "--json", "--label", "cpu=100%", "--label", "quorate.scale.down-window=1m")
    assert changes(other) == [(60, 1), (300, 2), (315, 3), (945, 1)]
    assert other["services"][0]["replica_hours"] < web["replica_hours"]


def test_scaling_replay_explains_each_replica_change_with_the_figures_behind_it(replay: Replay) -> None:
    output = replay(f"{RECORD}\n{report(BEGIN)[:30]}", "--service", "web")
    assert "2027-01-15T08:05:15Z  4 -> 6 replicas: cpu is 75% (target 50%) on 4 tasks: needs 6" in output
    assert "1 to 6 replicas, 3 changes, 1.80 replica hours (recorded: 1.00), 30 s above the target" in output
    assert "invalid lines skipped" in output


def test_scaling_replay_sums_the_series_of_a_prometheus_range_query_by_service(replay: Replay) -> None:
    found = replay(QUERY, "--json", "--label", "cpu=50%", "--label", "max=20", "--per-task", "0.5")
    assert changes(found) == [(300, 2), (315, 4), (330, 6), (1185, 1)]


def test_a_gap_in_a_load_recording_does_not_count_toward_the_scale_in_window(replay: Replay) -> None:
    lines = [report(at) for at in TIMES if not 800 < at - BEGIN < 1400]
    assert changes(replay("\n".join(reversed(lines)), "--json"))[-1] == (1710, 1)


def test_the_scaling_replay_chart_plots_load_replicas_and_nodes_to_scale(
    replay: Replay, tmp_path: Path
) -> None:
    replay(RECORD.replace('"web"', '"<web>"'), "--svg", str(tmp_path / "load.svg"))
    svg = ElementTree.parse(tmp_path / "load.svg").getroot()

    def values(panel: ElementTree.Element, kind: str) -> list[float]:
        """Reads a curve's values off the panel's axis."""
        zero, _, top = (
            float(line.get("d", "").split()[1].split("H")[0]) for line in panel.iterfind("*[@class='grid']")
        )
        highest = float(panel.findall("{*}text")[3].text or "")
        path = panel.findall(f"*[@class='{kind}']")[-1].get("d", "")
        return [
            round((zero - float(y)) / (zero - top) * highest, 1) for y in re.findall(r"[ V]([\d.]+)", path)
        ]

    replicas, _, nodes = svg.findall("{*}g")
    assert replicas.findtext("{*}text") == "<web>: replicas"
    assert values(replicas, "load") == [0.8, 6, 0.8]
    assert values(replicas, "replayed") == [2, 4, 6, 1]
    assert (values(nodes, "recorded"), values(nodes, "replayed")) == ([2], [2, 3, 2])


@pytest.mark.parametrize(
    ("content", "options", "message"),
    [
        ("", [], "expected a file from --record"),
        ("[" * 100_000, [], "expected a file from --record"),
        ("[]", [], "invalid Prometheus"),
        ('{"schema": 1}', [], "no service load"),
        ('{"status": "error", "error": "too many points"}', [], "Prometheus reported 'too many points'"),
        (QUERY.replace("matrix", "vector"), ["--label", "cpu=50%"], "expected resultType matrix"),
        (QUERY.replace(str(BEGIN), f"{BEGIN}000"), ["--label", "cpu=50%"], "invalid Unix timestamp"),
        (QUERY, ["--label", "max=9"], "Name it with --label"),
        (QUERY, ["--label", "cpu=50%"], "max is missing"),
        (RECORD, ["--label", "cpu"], "expected KEY=VALUE"),
        (RECORD, ["--label", "cpu=50"], "service web: label quorate.scale.cpu is '50'"),
        (RECORD, ["--label", "memory=50%"], "no memory samples"),
        (RECORD, ["--service", "webb"], "did you mean 'web'"),
        (RECORD, ["--per-task", "2"], "Omit --per-task"),
        (RECORD, ["--per-task", "nan"], "expected a number"),
        (RECORD, ["--timeout", "5"], "requires --record"),
    ],
    ids=lambda value: value[:20] if isinstance(value, str) else " ".join(value),
)
def test_invalid_scaling_replay_input_gets_a_one_line_error(
    replay: Replay, content: str, options: list[str], message: str
) -> None:
    with pytest.raises(UsageError, match=re.escape(message)) as error:
        replay(content, *options)
    assert "\n" not in str(error.value)


def test_the_scaling_replay_chart_never_overwrites_the_input_recording(
    replay: Replay, tmp_path: Path
) -> None:
    with pytest.raises(UsageError, match="the same file"):
        replay(RECORD, "--svg", str(tmp_path / "load"))


def test_the_scaling_chart_in_the_docs_matches_the_load_recording_in_the_docs(
    replay: Replay, tmp_path: Path
) -> None:
    examples = Path(__file__).parents[4] / "docs/examples"
    replay((examples / "ab-load.jsonl").read_text(), "--svg", str(tmp_path / "load.svg"))
    assert (tmp_path / "load.svg").read_text() == (examples / "ab-load.svg").read_text()


def test_key_order_and_leading_blank_lines_do_not_affect_a_scaling_replay(replay: Replay) -> None:
    lines = [json.dumps(json.loads(line), sort_keys=True) for line in RECORD.splitlines()]
    assert replay("\n".join(["", *lines])) == replay(RECORD)


def test_scaling_replay_refuses_a_time_span_over_the_limit_before_it_starts(
    replay: Replay, monkeypatch
) -> None:
    monkeypatch.setattr("quorate.scaling.replay.decide_replicas", lambda *_, **__: pytest.fail("replayed"))
    result = [
        {"metric": {"service": name}, "values": [[start, "1"], [BEGIN, "1"]]}
        for name, start in (("api", BEGIN - 60), ("web", 0))
    ]
    query = json.dumps({"status": "success", "data": {"resultType": "matrix", "result": result}})
    with pytest.raises(UsageError, match="web: its load spans over 92 days"):
        replay(query, "--label", "cpu=70%", "--label", "max=5")


@pytest.mark.parametrize("value", ["web", "cpu", "50%"])
def test_spaces_around_recorded_names_and_labels_do_not_change_a_scaling_replay(
    replay: Replay, value: str
) -> None:
    lines = RECORD.splitlines()
    lines[10:] = [line.replace(f'"{value}"', f'" {value} "') for line in lines[10:]]
    assert replay("\n".join(lines), "--json") == replay(RECORD, "--json")


def test_spaces_around_a_service_label_do_not_split_its_series_in_a_scaling_replay(replay: Replay) -> None:
    options = ("--json", "--label", "cpu=50%", "--label", "max=9")
    assert replay(QUERY.replace('"web"', '" web "', 1), *options) == replay(QUERY, *options)
