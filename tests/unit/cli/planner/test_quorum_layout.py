"""`quorum-layout` from arguments to exit code: JSON, files, and one-line errors for invalid arguments.

`run_script` starts a process. `call` runs the command in this process.
"""

from __future__ import annotations

import importlib
import json
import os
import shutil
import stat
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.cli.command import run_command
from quorate.cli.quorum_layout import PROGRAM, VERBS, run

from ....sampling import sampled

ROOT = Path(__file__).resolve().parents[4]
SCRIPT = ROOT / "scripts" / "quorum-layout"


def run_script(*arguments, script=SCRIPT, **settings):
    environment = {k: v for k, v in os.environ.items() if k not in ("DOCKER_HOST", "PYTHONPATH")}
    return subprocess.run(
        [str(script), *arguments],
        capture_output=True,
        check=False,
        text=True,
        timeout=120,
        env={**environment, **settings.pop("env", {})},
        **settings,
    )


@pytest.fixture
def call(monkeypatch, capfd):
    def called(*arguments):
        with monkeypatch.context() as patch:
            patch.delenv("DOCKER_HOST", raising=False)
            patch.setattr(sys, "argv", [PROGRAM, *arguments])
            patch.setattr(sys, "stdout", sys.stdout)  # run_command replaces it
            with pytest.raises(SystemExit) as end:
                run_command(PROGRAM, run)
        return subprocess.CompletedProcess(arguments, end.value.code, *capfd.readouterr())

    return called


@pytest.fixture
def refusal(call):
    """Run a call that must exit with 2 and print nothing, and return its one-line error."""

    def refused(*arguments):
        result = call(*arguments)
        assert result.returncode == 2, result.stderr
        assert result.stdout == ""
        assert len(result.stderr.splitlines()) == 1
        assert result.stderr.startswith("quorum-layout: ")
        return result.stderr

    return refused


def test_invalid_arguments_end_the_planner_with_exit_code_2_and_one_line():
    process = run_script("check", "2,2,x")
    assert (process.returncode, process.stdout) == (2, "")
    assert process.stderr.startswith("quorum-layout: invalid layout '2,2,x': expected the number of managers")
    assert len(process.stderr.splitlines()) == 1


def test_layout_check_json_has_the_keys_that_scripts_rely_on(call):
    process = call("check", "2,2,1", "--json")
    found = json.loads(process.stdout)
    assert process.returncode == 0
    assert found["schema"] == 1
    assert (found["layout"], found["managers"], found["quorum"]) == ([2, 2, 1], 5, 3)
    assert found["tolerates"] == {"nodes": 2, "zones": 1, "zone_plus_nodes": 0}
    assert found["outages"][0] == {"zones_lost": 1, "survived": 3, "total": 3}
    assert (found["goal"], found["meets_goal"], found["advice"]) == ("zone", True, [])
    assert 0 < found["unavailability"] < 1e-4


def test_layout_check_exits_1_with_the_failing_zones_named(call):
    process = call("check", "3,1,1", "--zone", "az1", "--zone", "az2", "--zone", "az4", "--json")
    assert process.returncode == 1
    assert json.loads(process.stdout)["failing_zones"] == [["az1"]]
    assert "losing az1 breaks the quorum" in process.stderr


def test_layout_plan_lists_the_best_layout_first(call):
    found = json.loads(call("plan", "--managers", "5", "--zones", "3", "--json").stdout)
    assert found["schema"] == 1
    assert found["layouts"][0]["layout"] == [2, 2, 1]


def test_layout_plan_suggests_the_cheapest_alternative_if_none_meets_the_goal(call):
    process = call("plan", "--managers", "5", "--zones", "2")
    assert process.returncode == 1
    assert "no spread of 5 managers over 2 zones survives the loss of any one zone" in process.stderr
    output = " ".join(process.stdout.split())
    assert (
        "the cheapest that survives the loss of any one zone: 3 over 3 (1,1,1), 162.25 USD a month" in output
    )


def test_layout_move_json_has_the_keys_that_scripts_rely_on(call):
    process = call("move", "1,1,1", "2,2,1", "--max-managers", "7", "--spare-zone", "--json")
    found = json.loads(process.stdout)
    assert process.returncode == 0
    assert (found["schema"], found["unsafe_steps"]) == (1, 0)
    first = found["steps"][0]
    assert (first["action"], first["zone"], first["layout"]) == ("add", 3, [1, 1, 1, 1])
    assert set(first["tolerates"]) == {"nodes", "zones", "zone_plus_nodes"}
    assert first["catch_up_safe"] is False


def test_an_unsafe_layout_move_exits_1_and_marks_its_unsafe_steps(call):
    process = call("move", "1,1,1", "2,2,1", "--max-managers", "7")
    assert process.returncode == 1
    assert "UNSAFE" in process.stdout
    assert "--spare-zone" in process.stdout
    assert len(process.stderr.splitlines()) == 1


@pytest.mark.parametrize(
    ("arguments", "code", "allowed", "slack"),
    [
        (["--members", "5", "--reachable", "3", "--target", "up"], 1, False, -1),
        (["--members", "5", "--reachable", "3", "--target", "down"], 0, True, 0),
        (["--layout", "2,2,1", "--leaves", "c", "--target", "up"], 1, False, 1),
        (["--layout", "2,2,2", "--leaves", "c", "--target", "up"], 0, True, 2),
        (
            ["--layout", "2,2,1", "--reachable-layout", "2,2,0", "--leaves", "c", "--target", "down"],
            0,
            True,
            1,
        ),
        (["--members", "4", "--reachable", "2", "--target", "down"], 1, False, -1),
        (
            ["--layout", "1,1,1", "--reachable-layout", "0,0,0", "--leaves", "c", "--target", "down"],
            1,
            False,
            -2,
        ),
    ],
)
def test_layout_gate_json_has_the_verdict_the_remaining_tolerance_and_the_reason(
    call, arguments, code, allowed, slack
):
    process = call("gate", *arguments, "--json")
    found = json.loads(process.stdout)
    assert process.returncode == code
    assert (found["allowed"], found["slack"]) == (allowed, slack)
    assert found["reason"]


BAD = [
    (["check", "-1,2,2"], "number 1 of the layout is -1"),
    (["check", "-1,2,2", "--strict"], "number 1 of the layout is -1"),
    (["check", "-2"], "number 1 of the layout is -2"),
    (["check", "2,2", "--strict"], "4 managers with --strict"),
    (["check", "1000000000"], "is 1000000000: expected 0 to 99"),
    (["check", "9" * 5000], "invalid layout"),
    (["check", "2,2,x"], "layout '2,2,x': expected the number of managers"),
    (["check", ""], "layout '': expected the number of managers"),
    (["check", "2,,1"], "layout '2,,1': expected the number of managers"),
    (["check", "0,0,0"], "the count of managers in layout 0,0,0 is 0"),
    (["check", "2,2,1", "--node-outage", "1.5"], "probability '1.5': expected a number between 0 and 1"),
    (["check", "2,2,1", "--zone-outage", "-0.1"], "probability '-0.1'"),
    (["check", "2,2,1", "--zone-outage", "nan"], "probability 'nan'"),
    (["check", "2,2,1", "--zone", "a=2", "--zone", "b", "--zone", "c"], "probability '2'"),
    (["check", "2,2,1", "--zone", "a", "--zone", "b"], "2 zones for a layout of 3 numbers"),
    (["check", "2,2,1", "--zone", "a", "--zone", "b", "--zone", "a"], "zone name 'a'"),
    (["check", "2,2,1", "--zones", "4"], "4 zones for a layout of 3 numbers"),
    (["check", "2,2,1", "--survive", "galaxy"], "goal 'galaxy' is unknown"),
    (["check", "2,2,1", "--instance-type", "t9.huge"], "instance type 't9.huge' is not in the price table"),
    (["check", "2,2,1", "--node-mtbf", "100"], "needs all four rates"),
    (["check", "2,2,1", "--node-mtbf", "0"], "hours '0': expected a number above 0"),
    (["check", "2,2,1", "--rtt", "/nonexistent"], "cannot be read"),
    (["check", "2,2,1", "--prices", "/nonexistent"], "cannot be read"),
    (["check", "2,2,1", "--bananas"], "unrecognized arguments: --bananas"),
    (["check"], "pass either a layout"),
    (["plan", "--managers", "5", "--zones", "0"], "the count of zones is 0: expected 1 to 16"),
    (["plan", "--managers", "5"], "zones are required"),
    (["plan", "--managers", "0", "--zones", "3"], "the count of managers is 0"),
    (["plan", "--managers", "-5", "--zones", "3"], "the count of managers is -5"),
    (["plan", "--managers", "-5", "--zones", "3", "--strict"], "the count of managers is -5"),
    (["plan", "--managers", "1000000000", "--zones", "3"], "the count of managers is 1000000000"),
    (["plan", "--managers", "9-3", "--zones", "3"], "the range starts above its end"),
    (["plan", "--managers", "3-1000000000", "--zones", "3"], "the count of managers is 1000000000"),
    (["plan", "--managers", "4", "--zones", "3", "--strict"], "4 managers with --strict"),
    (["plan", "--managers", "5", "--zones", "2.5"], "zones '2.5': expected an integer"),
    (["move", "1,1,1"], "FROM and TO are required"),
    (["move", "1,1,1", "2,2"], "the layouts have 3 and 2 zones"),
    (["move", "1,1,1", "2,2,1", "--replace", "z9"], "zone 'z9' is unknown"),
    (["move", "2,2,1", "3,3,3", "--max-managers", "5"], "the larger layout has 9"),
    (["move", "--verify", "/nonexistent"], "the plan '/nonexistent' cannot be read"),
    (["move", "1", "1", "--replace-all", "--max-managers", "1"], "the last one can only leave once"),
    (["gate", "--members", "3", "--reachable", "4", "--target", "up"], "expected 0 to 3"),
    (["gate", "--members", "3", "--reachable", "3", "--target", "sideways"], "invalid choice: 'sideways'"),
    (["gate", "--members", "0", "--reachable", "0", "--target", "up"], "the count of members is 0"),
    (
        ["gate", "--layout", "2,2,1", "--target", "up", "--leaves", "q"],
        "name the zone of the member to remove",
    ),
    (
        ["gate", "--layout", "1,1", "--zone", "x", "--zone", "y", "--leaves", "y", "--target", "down"],
        "with all 2 members reachable",
    ),
    (
        [
            *("gate", "--layout", "1,1,1", "--reachable-layout", "1,1,0", "--target", "up"),
            *("--zone", "x", "--zone", "y", "--zone", "z", "--leaves", "z"),
        ],
        "zone z of 1,1,1 has no member that is up",
    ),
    (["check", "2,2,1", "--svg", ""], "--svg is empty"),
    (["check", "2,2,1", "--zone", ""], "--zone is empty"),
    (["check", "1", "--zone", "a=0.1", "--zone-outage", "0.2"], "--zone-outage has no effect"),
    (
        [
            *("check", "1", "--zone", "a=0.1", "--node-mtbf", "9", "--node-mttr", "1"),
            *("--zone-mtbf", "9", "--zone-mttr", "1"),
        ],
        "apply to all zones",
    ),
    (["check", "1", "--svg", "/tmp/one", "--html", "/tmp/one"], "--html and --svg name the same file"),
    (["gate", "--node", "m", "--members", "3"], "--members has no effect with --node"),
    (["gate", "--survive", "zone", "--members", "3"], "--survive has no effect without --layout"),
    (["move", "1,1,1", "2,2,1", "--step", "2"], "--step has no effect without --verify"),
    (["move", "--verify", "/nonexistent", "--survive", "zone"], "--survive has no effect with --verify"),
    (["move", "1", "1", "--replace", "a", "--replace-all"], "--replace has no effect with --replace-all"),
    (["move", "1,1", "2,1", "--zone", "a=5", "--zone", "b"], "zone name 'a=5'"),
    (["check", "1", "--zone", "a\u2028b"], "at most 64 printable characters"),
    (["check", "1", "--zone", "a\x1b[31m"], "at most 64 printable characters"),
    (["check", "1", "--zone", "x" * 10_000], "at most 64 printable characters"),
    (["check", "2,1", "--zone", "a", "--zone", "b+c"], "which separate names and numbers"),
    (["live", "--layout", "2,2,1"], "needs as many --zone NAME"),
    (["live", "--stack", "nowhere"], "stack 'nowhere' has no Pulumi.nowhere.yaml"),
    (["chek", "2,2,1"], "unknown command 'chek' (did you mean 'check'?)"),
    (["completion", "tcsh"], "invalid choice: 'tcsh'"),
]


@pytest.mark.parametrize(
    ("arguments", "message"), BAD, ids=[" ".join(arguments)[:40] for arguments, _ in BAD]
)
def test_each_invalid_planner_argument_gets_a_one_line_error_and_exit_code_2(refusal, arguments, message):
    stderr = refusal(*arguments)
    assert message in stderr
    assert len(stderr) < 400


def examples():
    for subcommand in ("check", "plan", "frontier", "pool", "move", "gate"):
        module = importlib.import_module(f"quorate.cli.planner.commands.{subcommand}")
        yield from module.EXAMPLES


@pytest.mark.parametrize(
    ("line", "shown"), sampled(list(examples()), every=4), ids=lambda text: text.splitlines()[0][:50]
)
def test_the_examples_in_the_planner_help_match_the_real_output(call, line, shown):
    program, *arguments = line.split()
    assert program == "quorum-layout"
    assert run_script(*arguments, cwd=ROOT).stdout == shown
    assert line in call(arguments[0], "--help").stdout


@pytest.mark.slow
@pytest.mark.parametrize("subcommand", VERBS)
def test_the_planner_help_fits_80_columns(call, subcommand):
    process = call(subcommand, "--help")
    assert process.returncode == 0
    long = [line for line in process.stdout.splitlines() if len(line) > 80 and "$ quorum-layout" not in line]
    # Examples are indented by four columns.
    assert [line for line in long if len(line) > 84] == []


@pytest.mark.parametrize(
    "arguments",
    sampled(
        [
            ["check", "2,2,1"],
            ["check", "1,1,1,1,1,1", "--survive", "2-zones"],
            ["plan", "--managers", "3-9", "--zones", "4"],
            ["plan", "--managers", "4", "--zones", "3"],
            ["move", "3,3,3", "1,1,1", "--replace-all"],
            ["gate", "--layout", "2,2,1", "--leaves", "c", "--target", "up"],
        ],
        every=5,
    ),
)
def test_planner_output_fits_80_columns_and_has_no_colour_in_a_pipe(arguments):
    shown = run_script(*arguments).stdout
    assert max(len(line) for line in shown.splitlines()) <= 80
    assert "\033" not in shown


def test_without_a_subcommand_the_planner_lists_them_and_exits_2(call):
    process = call()
    assert process.returncode == 2
    assert "check" in process.stderr
    assert call("--help").returncode == 0


def test_the_planner_script_works_through_a_symlink_and_from_any_directory(tmp_path):
    link = tmp_path / "ql"
    link.symlink_to(SCRIPT)
    assert run_script("check", "2,2,1", script=link, cwd=tmp_path).returncode == 0
    assert run_script("check", "2,2,1", script="./ql", cwd=tmp_path).returncode == 0


def test_the_planner_never_imports_a_module_from_the_working_directory(tmp_path):
    (tmp_path / "enum.py").write_text("raise SystemExit('the wrong module')")
    assert run_script("check", "2,2,1", cwd=tmp_path).returncode == 0


@pytest.mark.slow
def test_the_planner_script_uses_the_system_python_without_a_virtualenv(tmp_path):
    for part in ("scripts/quorum-layout", "infra/quorate"):
        source, target = ROOT / part, tmp_path / part
        target.parent.mkdir(parents=True, exist_ok=True)
        if source.is_dir():
            shutil.copytree(source, target, ignore=shutil.ignore_patterns("__pycache__", "lab"))
        else:
            shutil.copy2(source, target)
    on_path = tmp_path / "bin"
    on_path.mkdir()
    (on_path / "python3").symlink_to(sys.executable)
    process = run_script(
        "plan",
        "--managers",
        "5",
        "--zones",
        "3",
        script=tmp_path / "scripts/quorum-layout",
        env={"PATH": f"{on_path}:/usr/bin:/bin"},
    )
    assert process.returncode == 0, process.stderr


def test_the_planner_script_is_executable():
    assert SCRIPT.stat().st_mode & stat.S_IXUSR


def test_a_closed_output_pipe_ends_the_planner_quietly():
    process = subprocess.run(
        ["sh", "-c", f"{SCRIPT} plan --managers 3-9 --zones 4 --top 1000 --json | head -n 1"],
        capture_output=True,
        check=False,
        text=True,
        timeout=120,
    )
    assert process.stdout == "{\n"
    assert process.stderr == ""


def test_the_planner_uses_user_supplied_price_and_round_trip_time_tables(call, tmp_path):
    rtt, prices = tmp_path / "rtt.json", tmp_path / "prices.json"
    # The order of zones in the table does not matter.
    rtt.write_text(json.dumps({"zones": ["b", "a"], "rtt_ms": [[0.1, 2], [2, 0.3]]}))
    prices.write_text(
        json.dumps(
            {"date": "2030-01-01", "instances": {"x1": 1}, "hours": 10, "nat_gateway": 0, "public_address": 0}
        )
    )
    arguments = ["check", "1,2", "--survive", "none", "--rtt", str(rtt), "--prices", str(prices)]
    found = json.loads(call(*arguments, "--instance-type", "x1", "--json").stdout)
    assert found["monthly_cost"]["amount"] == 3 * (10 + 30 * 0.08)
    assert found["monthly_cost"]["prices_of"] == "2030-01-01"
    assert found["commit_latency_ms"] == [
        {"leader_zone": "a", "whole": 2, "zone_lost": {"a": None, "b": None}},
        {"leader_zone": "b", "whole": 0.1, "zone_lost": {"a": 0.1, "b": None}},
    ]


@pytest.mark.parametrize(
    ("option", "content", "message"),
    [
        ("--rtt", "{", "is not valid JSON"),
        ("--rtt", "[]", "is not a JSON object"),
        pytest.param("--rtt", "[" * 100_000, "is nested too deeply", id="deep"),
        (
            "--rtt",
            '{"zones": ["a", "b", "c"], "rtt_ms": [[1, 1, 1], [1, NaN, 1], [1, 1, 1]]}',
            "number 2 of row 2",
        ),
        ("--prices", '{"date": "2030", "nat_gateway": 1e300}', "expected a price from 0 to 1e+09"),
        ("--rtt", "{}", "needs both lists"),
        ("--rtt", '{"zones": ["a", "b"], "rtt_ms": [[1, 2]]}', "2 zones need 2 rows"),
        ("--rtt", '{"zones": ["x"], "rtt_ms": [[1]]}', "has no zone 'a'"),
        ("--prices", "{}", "has no date"),
        ("--prices", '{"date": "2030", "colour": 1}', "unknown field 'colour'"),
        ("--prices", '{"date": "2030", "nat_gateway": -1}', "nat_gateway is '-1'"),
        ("--prices", '{"date": "2030", "instances": []}', "instances must map"),
    ],
)
def test_an_invalid_price_or_round_trip_time_table_gets_a_one_line_error(
    refusal, tmp_path, option, content, message
):
    table = tmp_path / "table.json"
    table.write_text(content)
    assert message in refusal("check", "1,1,1", option, str(table))


def test_failure_rates_give_the_mean_time_to_quorum_loss_and_unavailability(call):
    rates = ["--node-mtbf", "199", "--node-mttr", "1", "--zone-mtbf", "9999", "--zone-mttr", "1"]
    found = json.loads(call("check", "2,2,1", *rates, "--json").stdout)
    usual = json.loads(call("check", "2,2,1", "--json").stdout)
    assert found["mean_hours_to_quorum_loss"] > 1000
    # 1 hour in 200 and 1 in 10000 are the default outage probabilities.
    assert found["unavailability"] == pytest.approx(usual["unavailability"], rel=1e-9)
    assert call("check", "2,2,1", *rates, "--node-outage", "0.1").returncode == 2


def test_extreme_failure_rates_are_refused_instead_of_giving_nan(call):
    rates = {"--node-mtbf": "1e-300", "--node-mttr": "1e300", "--zone-mtbf": "1", "--zone-mttr": "1"}
    process = call("check", "2,2,1", *(argument for pair in rates.items() for argument in pair), "--json")
    assert (process.returncode, process.stdout) == (2, "")
    assert "cannot be computed from these rates" in process.stderr


def test_the_planner_omits_only_the_mean_time_to_quorum_loss_if_it_cannot_compute_it(call):
    rates = ["--node-mtbf", "199", "--node-mttr", "1", "--zone-mtbf", "9999", "--zone-mttr", "1"]
    found = json.loads(call("check", "9,8,7,5", *rates, "--json").stdout)
    assert found["meets_goal"]
    assert found["mean_hours_to_quorum_loss"] is None


def test_planning_a_range_of_manager_counts_shows_what_each_larger_layout_adds(call):
    process = call("plan", "--managers", "1-7", "--zones", "3", "--strict", "--top", "3", "--json")
    layouts = json.loads(process.stdout)["layouts"]
    assert [layout["layout"] for layout in layouts] == [[3, 2, 2], [2, 2, 1], [1, 1, 1]]
    adds = layouts[1]["adds"]
    assert (adds["managers"], adds["nodes"], adds["zones"], adds["goals"]) == (2, 1, 0, [])
    assert adds["monthly_cost"] == 35.17


@pytest.mark.parametrize("causes", [(), ("--together", "a+b=0.00001")])
@pytest.mark.parametrize("top", ["1", "10"])
def test_planning_a_range_of_manager_counts_puts_the_most_available_layout_first(call, causes, top):
    process = call("plan", "--managers", "3-7", "--zones", "5", "--top", top, *causes, "--json")
    layouts = json.loads(process.stdout)["layouts"]
    unavailability = [layout["unavailability"] for layout in layouts]
    assert sum(layouts[0]["layout"]) == 7 and unavailability == sorted(unavailability)


def test_a_plan_names_the_cost_without_the_zones_that_it_leaves_empty(call):
    found = json.loads(call("plan", "--managers", "3", "--zones", "5", "--json").stdout)
    assert (
        "zones without a manager are billed too: 1,1,1 in 3 zones costs 162.25 USD a month" in found["advice"]
    )


def test_the_planners_cost_estimate_includes_the_ingress_load_balancer(call):
    def best(*more):
        found = json.loads(call("plan", "--managers", "3", "--zones", "3", "--json", *more).stdout)
        return found["layouts"][0]["monthly_cost"]

    without, with_ingress = best(), best("--ingress", "internet")
    assert with_ingress["amount"] - without["amount"] == pytest.approx(730 * (0.0225 + 3 * 0.005), abs=0.01)
    assert (without["ingress"], with_ingress["ingress"]) == ("none", "internet")


def test_the_planner_escapes_non_ascii_output_on_an_ascii_terminal():
    process = run_script("check", "2,1", *("--zone", "é", "--zone", "b"), env={"PYTHONIOENCODING": "ascii"})
    assert process.returncode == 1
    assert "fails with  \\xe9" in process.stdout


def test_zone_loss_probabilities_give_the_probability_of_losing_a_write(call):
    arguments = ["check", "1,1,1", "--zone-loss", "0.1", "--json"]
    held = json.loads(call(*arguments).stdout)["durability"]
    # two or three of three zones: 3 x 0.1^2 x 0.9 + 0.1^3
    assert held["loss_probability"] == pytest.approx(0.028)
    assert "loss_probability" not in json.loads(call("check", "1,1,1", "--json").stdout)["durability"]


def test_writing_a_layout_move_file_leaves_no_temporary_file_and_reports_a_bad_path(call, tmp_path):
    out = tmp_path / "move.json"
    assert call("move", "1,1,1", "2,2,1", "--spare-zone", "--out", str(out)).returncode == 0
    assert json.loads(out.read_text())["kind"] == "quorate-move"
    assert [path.name for path in tmp_path.iterdir()] == ["move.json"]
    process = call("move", "1,1,1", "2,2,1", "--out", "/nonexistent/move.json")
    assert process.returncode == 2
    assert "cannot be written" in process.stderr


def test_verifying_a_layout_move_without_a_reachable_engine_exits_3(tmp_path):
    out = tmp_path / "move.json"
    run_script("move", "1,1,1", "2,2,1", "--spare-zone", "--out", str(out))
    process = run_script("move", "--verify", str(out), "--docker-host", f"unix://{tmp_path}/none.sock")
    assert process.returncode == 3
    assert "the engine did not respond" in process.stderr
    assert len(process.stderr.splitlines()) == 1


def test_bash_completes_subcommands_options_and_values():
    script = run_script("completion", "bash").stdout
    completions = {
        "ch": "check",
        "plan --man": "--managers",
        "plan --survive 2": "2-zones",
        "move --spa": "--spare-zone",
    }
    for typed, expected in completions.items():
        arguments = ["quorum-layout", *typed.split(" ")]
        line = (
            f"{script}\nCOMP_WORDS=({' '.join(arguments)}); COMP_CWORD={len(arguments) - 1}; "
            "_shtab_quorum_layout; "
            'echo "${COMPREPLY[@]}"'
        )
        process = subprocess.run(
            ["bash", "-c", line], check=False, capture_output=True, text=True, timeout=30
        )
        assert process.stdout.strip() == expected, process.stderr


@pytest.mark.slow
@pytest.mark.parametrize("shell", ["zsh", "fish"])
def test_the_planners_zsh_and_fish_completions_name_its_main_subcommands(call, shell):
    script = call("completion", shell).stdout
    assert all(
        subcommand in script for subcommand in ("check", "plan", "move", "gate", "live", "--survive"[2:])
    )


def test_the_layout_svg_is_well_formed_and_names_the_zones(tmp_path):
    from xml.etree import ElementTree

    file = tmp_path / "layout.svg"
    process = run_script("check", "2,2,1", "--zone", "a<b", "--zone", "b&", "--zone", "c", "--svg", str(file))
    assert process.returncode == 0
    root = ElementTree.parse(file).getroot()
    space = "{http://www.w3.org/2000/svg}"
    assert len(root.findall(f".//{space}circle")) == 5
    assert not [box for box in root.iter(f"{space}rect") if box.get("class") != "zone"]
    labels = [text.text for text in root.iter(f"{space}text")]
    assert labels[:3] == ["a<b", "b&", "c"]


def test_the_layout_svg_marks_a_zone_whose_loss_breaks_the_quorum(tmp_path):
    from xml.etree import ElementTree

    file = tmp_path / "layout.svg"
    assert run_script("check", "1,3,1", "--svg", str(file)).returncode == 1
    boxes = ElementTree.parse(file).getroot().iter("{http://www.w3.org/2000/svg}rect")
    assert [box.get("class") for box in boxes] == ["zone", "zone weak", "zone"]


def test_the_planners_json_output_includes_the_input_parameters(call):
    found = json.loads(call("check", "2,1", "--survive", "node", "--node-outage", "0.01", "--json").stdout)
    question = found["question"]
    assert (question["layout"], question["survive"], question["node_outage"]) == ([2, 1], "node", 0.01)


def documented():
    """Return each `$ quorum-layout …` command of the planner's pages, with its documented output."""
    arguments, shown, found = None, [], []
    names = ("concepts/quorum.md", "reference/planner.md")
    pages = "".join((ROOT / "docs" / name).read_text() for name in names)
    for line in [*pages.splitlines(), "end"]:
        if line.startswith("    $ quorum-layout "):
            arguments, shown = line.split()[2:], []
        elif arguments and (line.startswith("    ") or not line):
            shown.append(line.removeprefix("    "))
        elif arguments:
            found.append((arguments, "\n".join(shown).rstrip()))
            arguments = None
    return found


@pytest.mark.parametrize(("arguments", "shown"), documented(), ids=lambda value: " ".join(value)[:40])
def test_the_planner_docs_match_the_real_output(arguments, shown):
    assert run_script(*arguments, cwd=ROOT).stdout.rstrip() == shown
