"""Runs `make test-release`: every stage that must pass before a release.

python -m tests.release [STAGE ...]    run these stages, or all that have not passed on this commit
python -m tests.release --check        run nothing; exit with 1 unless every stage has passed on this commit

After a later fix, name only the stages that it can affect. The others keep their results, and the summary
shows the commit on which each passed.
"""

import json
import signal
import sys
import time
from dataclasses import asdict, dataclass
from pathlib import Path

from . import long_files
from .parts import run

ROOT = Path(__file__).parents[1]
RECORD = ".release-tests.json"
"""The result of each stage whose latest run passed."""
STAGE_MINUTES, TOTAL_MINUTES = 55, 300


def long_tests(*tests, workers=2):
    """Return the command that runs these files' tests of any part. Each file starts its cluster once."""
    options = ["--any-part", "-q", f"-n{workers}", "--dist=loadfile", "--timeout=1800", "--durations=10"]
    return [sys.executable, "-m", "pytest", *options, *(f"tests/{test}" for test in tests)]


STAGES = {
    "ci": [".ci/run"],
    "data": long_tests(
        "lab/cluster/test_volume_commands.py",
        "lab/cluster/test_volume_follows_task.py",
        "lab/cluster/test_pins.py",
        "lab/cluster/test_local_data.py",
        "lab/cluster/test_manager_data.py",
    ),
    "recovery": long_tests(
        "lab/database/test_upgrade_with_data.py"
        "::test_a_0_8_0_site_keeps_its_writes_and_login_through_upgrade_rollback_and_restore",
        "lab/cluster/test_restore.py",
        "lab/cluster/test_restore_data.py",
        "lab/backup/test_recorded_application.py",
        "lab/backup/test_backups.py::test_a_degraded_cluster_is_backed_up_and_recovered_only_if_quorum_is_lost",
    ),
    "upgrade": long_tests(
        "lab/cluster/test_guide_program.py",
        "lab/cluster/test_mixed_releases.py",
    ),
    "applications": long_tests(
        "lab/cluster/test_application_guide.py",
        "lab/cluster/test_releases.py",
        "lab/cluster/test_scheduled_jobs.py",
        "lab/cluster/test_role_credentials.py::test_managers_issue_a_role_only_to_the_node_that_runs_the_task",
        "lab/cluster/test_verify.py::test_a_healthy_cluster_passes_every_check_and_is_left_unchanged",
    ),
    "repositories": long_tests(
        "lab/app/test_django_story.py::test_ten_releases_two_failures_a_rollback_and_staging_drop_no_request",
        "lab/test_up.py",
    ),
    "cluster-tutorial": long_tests("package/test_cluster_tutorial.py", workers=0),
    "operations": long_tests(
        "lab/cluster/test_operators.py::test_scale_killed_after_each_write_resumes_with_the_nodes_it_had_chosen",
        "lab/agent/test_drains_killed.py::test_a_drain_loses_no_task_when_the_steward_is_killed_after_each_step",
        "lab/agent/test_frozen_engines.py"
        "::test_closing_its_connections_releases_a_frozen_leader_without_a_restart",
        "lab/ingress/test_no_lost_request.py::test_no_request_fails_while_workers_are_drained_rolled_and_replaced",
        "lab/cluster/test_drill.py::test_a_drill_of_the_leaders_zone_matches_its_prediction_and_loses_no_instance",
        "lab/monitoring/test_alarms.py"
        "::test_losing_a_zone_and_then_quorum_raises_alarms_that_clear_after_recovery",
        "lab/cluster/test_scaled_pools.py"
        "::test_a_pool_scales_from_two_to_four_nodes_and_back_without_a_failed_request",
    ),
    "official-provider": long_tests(
        "unit/lab/official_provider/test_every_feature.py",
        "unit/lab/official_provider/test_policies.py",
        "unit/lab/official_provider/test_lookups.py",
        workers=3,
    ),
    **{
        name: ["make", f"test-{name}"]
        for name in ("image-disk", "image-swarm", "image-volumes", "image-application")
    },
}


@dataclass(frozen=True)
class Result:
    """The commit on which a stage ran, and its duration."""

    commit: str
    seconds: float


def clean_commit():
    return long_files.clean_commit(ROOT)


def record_whole_files(command, commit):
    """Record a pass for each file that a passed stage names without a test."""
    for argument in command:
        if argument.startswith("tests/") and argument.endswith(".py"):
            long_files.record(ROOT, argument, commit, has_passed=True)


def read_passed() -> dict[str, Result]:
    """Return the result of each stage whose latest run passed, on any commit."""
    try:
        stages = json.loads((ROOT / RECORD).read_text()).get("stages", {})
    except (FileNotFoundError, ValueError):  # ValueError: the run was killed while it wrote the file
        return {}
    return {name: Result(**stages[name]) for name in STAGES if name in stages}


def write_passed(passed: dict[str, Result]) -> None:
    stages = {name: asdict(result) for name, result in passed.items()}
    (ROOT / RECORD).write_text(json.dumps({"stages": stages}))


def not_passed_on(commit: str, passed: dict[str, Result]) -> list[str]:
    return [name for name in STAGES if name not in passed or passed[name].commit != commit]


def duration(seconds, limit):
    excess = f", over the limit of {limit} minutes" if seconds > 60 * limit else ""
    return f"{int(seconds // 60)}:{int(seconds % 60):02}{excess}"


def print_summary(commit: str, passed: dict[str, Result], failed: dict[str, Result]) -> None:
    results = passed | failed
    print(f"release tests of {commit[:12]}")
    for name in STAGES:
        if name not in results:
            print(f"  {name:<19}not run")
            continue
        result = results[name]
        state = "FAILED" if name in failed else "passed"
        print(f"  {name:<19}{state} on {result.commit[:12]}  {duration(result.seconds, STAGE_MINUTES)}")
    print(f"  {'total':<43}{duration(sum(result.seconds for result in results.values()), TOTAL_MINUTES)}")
    if elsewhere := [name for name, result in results.items() if result.commit != commit]:
        print(f"passed only on another commit: {', '.join(elsewhere)}")
        print('Repeat the stages that the changes since then can affect: make test-release STAGE="NAME ..."')


def main(arguments):
    """Run the requested stages, even after a failure, and return the exit code."""
    check = arguments == ["--check"]
    if not check and (unknown := [name for name in arguments if name not in STAGES]):
        print(f"unknown stage {unknown[0]!r}; choose one of: {', '.join(STAGES)}", file=sys.stderr)
        return 2
    if not (commit := clean_commit()):
        print(
            "the working tree has changes, and results belong to a commit. Commit them first", file=sys.stderr
        )
        return 2
    long_files.require_every_test()
    passed, failed = read_passed(), {}
    pending = arguments or not_passed_on(commit, passed)
    if check:
        print_summary(commit, passed, failed)
        return int(bool(not_passed_on(commit, passed)))
    try:
        for name in pending:
            print(f"stage {name}", flush=True)
            started = time.monotonic()
            code = run(STAGES[name], cwd=ROOT)
            if clean_commit() != commit:
                print(f"the checkout changed during stage {name}, so its result is void", file=sys.stderr)
                return 1
            passed = read_passed()  # Another terminal may have run another stage meanwhile.
            passed.pop(name, None)
            seconds = time.monotonic() - started
            (failed if code else passed)[name] = Result(commit, seconds)
            write_passed(passed)
            if not code:
                record_whole_files(STAGES[name], commit)
            print(f"stage {name} {'failed' if code else 'passed'} in {duration(seconds, STAGE_MINUTES)}")
    except KeyboardInterrupt:
        remaining = " ".join(pending[pending.index(name) :])
        print(f'interrupted; resume with: make test-release STAGE="{remaining}"', file=sys.stderr)
        return 128 + signal.SIGINT
    finally:
        print_summary(commit, passed, failed)
    return int(bool(failed))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
