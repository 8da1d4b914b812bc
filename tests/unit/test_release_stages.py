"""The runner behind `make test-release`."""

import re
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest

from .. import parts, release

ROOT = Path(__file__).parents[2]


def commit(folder):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    subprocess.run(["git", "add", "."], cwd=folder, check=True)
    subprocess.run(["git", *identity, "commit", "-qm", "change", "--allow-empty"], cwd=folder, check=True)


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    """A repository with three stages. A stage fails while the file `NAME.fails` exists."""
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    (tmp_path / ".gitignore").write_text((ROOT / ".gitignore").read_text() + "*.fails\n")
    commit(tmp_path)
    stages = {name: ["sh", "-c", f"echo ran {name}; [ ! -e {name}.fails ]"] for name in ("a", "b", "c")}
    monkeypatch.setattr(release, "ROOT", tmp_path)
    monkeypatch.setattr(release, "STAGES", stages)
    monkeypatch.setenv("CI", "")  # The runner sets it.
    return tmp_path


@pytest.fixture
def run(checkout, capfd):
    def stages_that_ran(*arguments, code=0):
        assert release.main(list(arguments)) == code
        return re.findall(r"^ran (\w)", capfd.readouterr().out, re.MULTILINE)

    return stages_that_ran


def test_a_repeated_run_on_the_same_commit_runs_only_the_stages_that_have_not_passed(checkout, run):
    (checkout / "b.fails").touch()
    assert run(code=1) == ["a", "b", "c"]
    assert run("--check", code=1) == []

    (checkout / "b.fails").unlink()
    assert run() == ["b"]
    assert run() == run("--check") == []


def test_without_names_a_new_commit_runs_every_stage_again(checkout, run):
    run()
    commit(checkout)
    assert run("--check", code=1) == []
    assert run() == ["a", "b", "c"]


def summary(capfd):
    return [" ".join(line.split()) for line in capfd.readouterr().out.splitlines()]


def test_after_a_fix_the_stages_that_are_not_repeated_keep_their_own_commit(checkout, run, capfd):
    run()
    before = release.clean_commit()[:12]
    commit(checkout)
    after = release.clean_commit()[:12]

    assert run("b") == ["b"]

    assert release.main(["--check"]) == 1
    lines = summary(capfd)
    assert [line.rpartition(" ")[0] for line in lines[1:4]] == [
        f"a passed on {before}",
        f"b passed on {after}",
        f"c passed on {before}",
    ]
    assert "passed only on another commit: a, c" in lines


def test_a_failure_after_a_fix_removes_the_pass_on_the_earlier_commit(checkout, run):
    run()
    commit(checkout)
    (checkout / "b.fails").touch()
    run("b", code=1)
    assert release.read_passed().keys() == {"a", "c"}


def test_an_interrupted_repeat_names_only_its_remaining_stages(checkout, monkeypatch, capfd):
    monkeypatch.setattr(release, "run", Mock(side_effect=[0, KeyboardInterrupt]))
    assert release.main(["a", "c"]) == 130
    assert 'STAGE="c"' in capfd.readouterr().err


def test_a_stage_that_fails_when_it_is_repeated_no_longer_counts_as_passed(checkout, run):
    run()
    (checkout / "b.fails").touch()
    assert run("b", code=1) == ["b"]
    run("--check", code=1)


def test_an_interrupted_run_resumes_with_the_interrupted_stage(run, monkeypatch):
    def interrupt_b(command, cwd):
        if command == release.STAGES["b"]:
            raise KeyboardInterrupt
        return parts.run(command, cwd=cwd)

    with monkeypatch.context() as patch:
        patch.setattr(release, "run", interrupt_b)
        assert run(code=130) == ["a"]
    assert run() == ["b", "c"]


def test_uncommitted_changes_are_refused_before_and_during_a_stage(checkout, run):
    release.STAGES["b"] = ["touch", "edited"]
    assert run(code=1) == ["a"]
    assert run(code=2) == []

    (checkout / "edited").unlink()
    release.STAGES["b"] = ["echo", "ran b"]
    assert run() == ["b", "c"]


def test_the_summary_gives_each_duration_and_marks_those_over_a_limit(checkout, capfd):
    head = "0123456789abcdef"
    release.print_summary(head, {"a": release.Result(head, 61)}, {"b": release.Result(head, 301 * 60)})
    assert summary(capfd) == [
        "release tests of 0123456789ab",
        "a passed on 0123456789ab 1:01",
        "b FAILED on 0123456789ab 301:00, over the limit of 55 minutes",
        "c not run",
        "total 302:01, over the limit of 300 minutes",
    ]


def test_the_runner_starts_as_the_makefile_calls_it():
    command = [sys.executable, "-m", "tests.release", "typo"]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert result.stderr.startswith("unknown stage 'typo'")


def test_every_test_and_part_that_a_stage_names_exists():
    for name, command in release.STAGES.items():
        assert command[0] != "make" or name in parts.IMAGE_JOBS
        for test in (argument for argument in command if argument.startswith("tests/")):
            file, _, function = test.partition("::")
            assert f"def {function or 'test_'}" in (ROOT / file).read_text(), test


def test_a_stage_that_passes_in_another_terminal_meanwhile_is_kept(run, monkeypatch):
    other = {"b": release.Result(release.clean_commit(), 1)}
    monkeypatch.setattr(release, "run", lambda *_, **__: release.write_passed(other))
    run("a")
    assert release.read_passed().keys() == {"a", "b"}
