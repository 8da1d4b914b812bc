"""The `quorate` command tree: help, versions, common options, completion and lazy imports."""

import argparse
import os
import re
import shlex
import subprocess
import sys
from unittest.mock import Mock

import pytest

from quorate import __version__
from quorate.cli import main, output
from quorate.cluster.playbooks import dispatch
from quorate.errors import Failed, UsageError
from quorate.project import lab_install
from quorate.resources import source_checkout

from ...sampling import sampled


def walk(parser, path=()):
    yield path, parser
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for name, child in action.choices.items():
                yield from walk(child, (*path, name))


@pytest.fixture(scope="module")
def commands():
    return dict(walk(main.parser()))


@pytest.fixture
def printed(capsys):
    def run(*argv):
        try:
            code = main.run(argv)
        except SystemExit as end:
            code = end.code
        assert code == 0
        return capsys.readouterr().out

    return run


def test_every_command_has_a_version_option_and_an_example_in_its_help(commands, printed):
    for path in (candidate for candidate in commands if len(candidate) <= 2):
        assert printed(*path, "--version") == f"quorate {__version__}\n", path
        assert "quor" in printed(*path, "--help").partition("examples:")[2], path


def test_the_help_examples_of_cluster_commands_are_valid(commands):
    lines = [line for command in commands.values() for line in (command.epilog or "").splitlines()]
    examples = [
        shlex.split(re.split(r" -- | \| ", line)[0])
        for line in lines
        if line.startswith("  quorate cluster ")
    ]
    assert len(examples) > 30
    for _, _, *argv in examples:
        options, (name, *rest) = main.split_common_options(argv)
        commands["cluster", name].parse_args([*options, *rest])


def test_the_help_command_matches_the_help_option(printed):
    assert printed("cluster", "help") == printed("cluster", "--help")
    assert printed("help", "cluster", "drain") == printed("cluster", "drain", "--help")


@pytest.mark.parametrize(
    "line",
    [
        "cluster drain w1 --cluster status --region eu-west-1 --check",
        "cluster --cluster status --check drain w1 --region eu-west-1",
        "--region=eu-west-1 --check cluster --cluster status drain w1",
    ],
)
def test_common_options_may_come_before_or_after_the_subcommand(line, monkeypatch):
    calls = []

    def record(name, variables, *, check, **_):
        calls.append((name, variables["nodes"], variables["cluster"], variables["region"], check))
        return None, None

    monkeypatch.setattr(dispatch, "dispatch", record)
    assert main.run(line.split()) == 0
    assert calls == [("drain", ["w1"], "status", "eu-west-1", True)]


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("delpoy", "did you mean 'deploy'"),
        ("stats", "did you mean 'status'"),
        ("nodes", "did you mean 'quorate cluster nodes'"),
        ("backup", "`quorate data` lists.*only Swarm's state"),
        ("cluster ps", "did you mean 'quorate ps'"),
        ("cluster backups", "'backups': use one of"),
        ("cluster ping", "'ping': use one of"),
        ("cluster remove", "'remove': use one of"),
        ("deployments", "'deployments': use one of"),
        ("report", "'report': use one of"),
        ("status --env staging --cluster shop", "Pass only one"),
        ("clutser", "did you mean 'cluster'"),
        ("cluster --clustr x status", "did you mean '--cluster'"),
        ("cluster --check docker -- stack rm shop", "unrecognized arguments: --check"),
        ("cluster roll general --delete-volumes=", "expected a volume name"),
        ("cluster drain w1 --timeout 10x", "'10x': expected a duration from 1s to 1d"),
    ],
)
def test_a_usage_error_names_the_mistake_or_suggests_a_correction(line, message):
    with pytest.raises(UsageError, match=message):
        main.run(line.split())


@pytest.mark.parametrize("script", ["quorate", "cluster", "stack", "build-image", "lab", "quorum-layout"])
def test_the_wrapper_scripts_run_from_any_directory(script, tmp_path):
    command = [source_checkout() / "scripts" / script, "--version"]
    assert subprocess.check_output(command, cwd=tmp_path, text=True) == f"quorate {__version__}\n"


@pytest.mark.parametrize("line", ["--help", "cluster drain --help", "layout check 2,2,1"])
def test_only_the_selected_subcommand_is_imported(line):
    code = "import atexit, sys; atexit.register(lambda: print(*sys.modules))"
    code += "; import quorate.cli.main as m; m.main()"
    loaded = set(subprocess.check_output([sys.executable, "-c", code, *line.split()], text=True).split())
    assert "quorate.cli.main" in loaded
    assert not loaded & {"botocore", "yaml", "shtab", "quorate_lab", "quorate.cli.cluster.roll"}


@pytest.mark.parametrize(
    ("typed", "expected"),
    sampled(
        [
            ("clu", "cluster"),
            ("docs troub", "troubleshooting"),
            ("deploy --allow status-", "status-change"),
            ("up --allow delete-log", "delete-logs"),
            ("logs w", "web"),
            ("cluster reb", "rebalance"),
            ("cluster roll --del", "--delete-volumes"),
            ("cluster deploy shop sh", "shop.yaml"),
            ("layout plan --survive 2", "2-zones"),
        ],
        every=5,
    ),
)
def test_bash_completes_commands_options_values_and_files(typed, expected, printed, tmp_path):
    (tmp_path / "shop.yaml").touch()
    write_application(tmp_path)
    script = printed("completion", "bash")
    script += f'quorate() {{ {shlex.quote(sys.executable)} -m quorate "$@"; }}\n'
    script += f"COMP_WORDS=(quorate {typed}); COMP_CWORD={len(typed.split())}; _shtab_quorate\n"
    script += 'echo "${COMPREPLY[@]}"'
    assert subprocess.check_output(["bash"], input=script, cwd=tmp_path, text=True).strip() == expected


def write_application(folder):
    (folder / "compose.yaml").write_text("services: {web: {}, db: {}, 'w$(echo expanded)': {}}")
    (folder / "compose.quorate.yaml").write_text("x-quorate: {cluster: main, stack: shop, project: a}")
    (folder / "compose.quorate.staging.yaml").write_text("x-quorate: {cluster: second}")


def test_an_invalid_compose_file_completes_no_services(printed, tmp_path, monkeypatch):
    write_application(tmp_path)
    (tmp_path / "compose.yaml").write_text("services: [")
    monkeypatch.chdir(tmp_path)
    assert printed("completion", "--list-services") == ""


def test_status_selects_the_cluster_of_the_application(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.cli.cluster.common.open_table", lambda _: Mock())
    monkeypatch.setattr("quorate.cli.cluster.status.show_status", lambda _, arguments, *__: arguments.cluster)
    monkeypatch.chdir(tmp_path)
    assert main.run(["status"]) is None
    write_application(tmp_path)
    assert main.run(["status"]) == "main"
    assert main.run(["status", "--env", "staging"]) == "second"
    assert main.run(["status", "--cluster", "other"]) == "other"


def test_without_the_lab_extra_only_lab_commands_fail(monkeypatch, printed):
    monkeypatch.setattr(lab_install, "REQUIRED", ["no_such_package"])
    with pytest.raises(Failed, match=r"quorate-swarm\[lab\]"):
        main.run(["lab", "up"])
    assert "not installed" in printed("lab", "--help")
    assert "rebalance" in printed("completion", "fish")


@pytest.mark.parametrize(
    ("line", "variables", "message"),
    sampled(
        [
            (
                "image prune --region us-east-1",
                {"AWS_PROFILE": "nope"},
                "(nope) could not be found. Set AWS_PROFILE",
            ),
            ("cluster status --cluster abc --region us-east-1", {}, "no AWS credentials found"),
            ("cluster status --cluster abc", {}, "no AWS region is set"),
        ],
        every=3,
    ),
)
def test_an_aws_credential_or_region_error_says_how_to_fix_it(line, variables, message, tmp_path):
    isolated = {"AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL": "http://127.0.0.1:9"}
    env = {"PATH": os.defpath, "HOME": str(tmp_path), **isolated, **variables}
    command = [sys.executable, "-m", "quorate", *line.split()]
    done = subprocess.run(command, cwd=tmp_path, env=env, capture_output=True, text=True, check=False)
    assert (done.returncode, len(done.stderr.splitlines())) == (3, 1)
    assert message in done.stderr


@pytest.mark.parametrize(
    ("term", "no_color", "color"), [("xterm", "", True), ("dumb", "", False), ("xterm", "1", False)]
)
def test_output_is_colored_only_on_a_terminal_that_supports_it(term, no_color, color, monkeypatch):
    monkeypatch.setenv("TERM", term)
    monkeypatch.setenv("NO_COLOR", no_color)
    controller, device = os.openpty()
    with os.fdopen(controller), os.fdopen(device, "w") as terminal:
        assert output.use_color(terminal) is color
