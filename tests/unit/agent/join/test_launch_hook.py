"""The launch hook is retried until AWS accepts the result, and an instance in service is left alone."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from itertools import pairwise
from pathlib import Path
from typing import Any

import pytest

from quorate.agent.environment import read_environment
from quorate.agent.join import launch_hook
from quorate.agent.join.launch_hook import LaunchHook, ServiceRecord
from quorate.agent.join.local_data import may_hold_data
from quorate.agent.journal import Journal
from quorate.contract.inventory import LocalMount, MountKind, write_inventory
from quorate.errors import Unknown
from quorate.swarm.cloud.errors import Throttled
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.snapshot import Group, GroupInstance


@dataclass
class AutoScaling:
    """One instance that is Pending until `waits_at`, and accepts hook results from `answers_at` seconds."""

    waits_at: float = 0.0
    answers_at: float = 0.0
    silent_until: float = 0.0
    now: float = 0.0
    state: str = "Pending"
    answers: list[str] = field(default_factory=list)
    asked: int = 0

    def sleep(self, seconds: float) -> None:
        self.now += seconds
        if self.state == "Pending" and self.now >= self.waits_at:
            self.state = "Pending:Wait"

    def complete(self, hook: str, group: str, instance: str, result: str) -> bool:
        self.asked += 1
        self.sleep(0.0)
        if self.now < self.silent_until:
            raise Unknown("autoscaling: AWS did not answer")
        held = {"launch": "Pending:Wait", "termination": "Terminating:Wait"}[hook]
        if self.state != held or self.now < self.answers_at:
            return False
        self.answers.append(f"{hook} {result}")
        self.state = "InService" if result == "CONTINUE" and hook == "launch" else "Terminating:Wait"
        if hook == "termination":
            self.state = "Terminated"
        return True

    def heartbeat(self, hook: str, group: str, instance: str) -> bool:
        return True

    def groups(self, names: list[str]) -> dict[str, Group]:
        if self.now < self.silent_until:
            raise Unknown("autoscaling: AWS did not answer")
        return {"group": Group("group", 1, (GroupInstance("i-1", self.state),))}

    @property
    def ending(self) -> bool:
        return self.state.startswith("Terminat")


Hook = Callable[..., LaunchHook]


@pytest.fixture
def hook_of(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Hook:
    """Return a factory for the hook of a freshly booted node. The disk is the same at each boot."""

    def boot(aws: AutoScaling, **more: Any) -> LaunchHook:
        monkeypatch.setattr(launch_hook, "Backoff", partial(Backoff, sleep=aws.sleep))
        monkeypatch.setattr(launch_hook, "Deadline", partial(Deadline, clock=lambda: aws.now))
        fake: Any = aws
        record = ServiceRecord(tmp_path / "state/in-service")
        return LaunchHook(
            fake, "launch", "group", "i-1", Journal("join", quiet=True),
            record, lambda: aws.ending, termination="termination", **more,
        )  # fmt: skip

    return boot


@pytest.mark.parametrize("manages", [True, False])
@pytest.mark.parametrize(
    "aws",
    [
        AutoScaling(),
        AutoScaling(waits_at=90.0, answers_at=92.0),
        AutoScaling(silent_until=2000.0, waits_at=2010.0, answers_at=2020.0),
    ],
    ids=["at once", "pending for long", "AWS silent for long"],
)
def test_the_launch_hook_is_completed_repeatedly_until_aws_accepts_it(
    hook_of: Hook, aws: AutoScaling, manages: bool
) -> None:
    aws = AutoScaling(aws.waits_at, aws.answers_at, aws.silent_until)
    hook_of(aws, lists_group=manages).complete()
    assert (aws.answers, aws.state) == (["launch CONTINUE"], "InService")


def test_a_rebooted_instance_in_service_makes_no_launch_hook_calls(hook_of: Hook) -> None:
    aws = AutoScaling()
    hook_of(aws).complete()
    calls = aws.asked
    rebooted = hook_of(aws)
    assert rebooted.was_completed
    rebooted.complete()
    rebooted.abandon("it cannot join")
    assert (aws.asked, aws.answers) == (calls, ["launch CONTINUE"])


def test_a_node_killed_before_completing_its_launch_hook_completes_it_on_reboot(hook_of: Hook) -> None:
    aws = AutoScaling(waits_at=10.0)
    assert not aws.complete("launch", "group", "i-1", "CONTINUE")
    assert not hook_of(aws).was_completed
    hook_of(aws).complete()
    assert aws.state == "InService"


def test_a_lost_launch_hook_response_does_not_cause_endless_retries(hook_of: Hook) -> None:
    """The instance is in service without a local record: a manager reads its group, a worker times out."""
    for manages, limit in ((True, 1.0), (False, 400.0)):
        aws = AutoScaling()
        assert aws.complete("launch", "group", "i-1", "CONTINUE")
        hook = hook_of(aws, lists_group=manages)
        hook.record.path.unlink(missing_ok=True)
        hook.complete()
        assert aws.now <= limit
        assert hook.was_completed


def test_a_new_instance_ignores_a_launch_hook_completion_recorded_on_a_copied_disk(
    hook_of: Hook, tmp_path: Path
) -> None:
    ServiceRecord(tmp_path / "state/in-service").write("i-other")
    aws = AutoScaling()
    hook_of(aws).complete()
    assert aws.state == "InService"


def test_abandoning_a_launch_hook_also_completes_the_termination_hook(hook_of: Hook) -> None:
    aws = AutoScaling(waits_at=20.0)
    hook_of(aws).abandon("no JSON")
    assert aws.answers == ["launch ABANDON", "termination CONTINUE"]


@pytest.mark.parametrize(
    ("ledger", "completed"),
    [
        (None, True),
        (write_inventory([]), True),
        (write_inventory([LocalMount(MountKind.VOLUME, "db")]), False),
        ("{", False),
    ],
    ids=["missing", "empty", "volume", "unreadable"],
)
def test_a_node_with_data_leaves_its_termination_hook_to_the_steward(hook_of, tmp_path, ledger, completed):
    environment, aws = read_environment({"QUORATE_STATE": str(tmp_path)}), AutoScaling()
    if ledger:
        (tmp_path / "sampler").mkdir()
        (tmp_path / "sampler/mounts.json").write_text(ledger)
    hook_of(aws, may_hold_data=lambda: may_hold_data(environment)).abandon("cannot rejoin")
    assert ("termination CONTINUE" in aws.answers) == completed


def test_an_unwritable_disk_does_not_keep_an_instance_out_of_service(hook_of: Hook, tmp_path: Path) -> None:
    (tmp_path / "state").write_text("a file where the folder should be")
    aws = AutoScaling()
    hook_of(aws).complete()
    assert aws.state == "InService"


def test_the_time_left_on_the_launch_hook_is_logged_once_an_hour(hook_of: Hook) -> None:
    """100 timeouts of 600 s are 16.7 hours."""
    aws = AutoScaling()
    hook = hook_of(aws, clock=lambda: aws.now)
    lines: list[str] = []
    hook.journal.emit = lambda text, *_: lines.append(text)
    for _ in range(2 * 60):
        aws.now += 60
        hook.heartbeat()
    assert [line.split(" within ")[1] for line in lines] == ["17 h", "16 h", "15 h"]


def test_throttling_after_an_early_rejection_is_not_taken_for_a_finished_hook(hook_of: Hook) -> None:
    aws, heartbeats = AutoScaling(waits_at=0.1), [0.0]
    accept = aws.complete

    def complete(*arguments: str) -> bool:
        if 0 < aws.now < 2000:
            raise Throttled("Rate exceeded")
        return accept(*arguments)

    aws.complete, aws.heartbeat = complete, lambda *_: heartbeats.append(aws.now)
    hook_of(aws, clock=lambda: aws.now).complete()

    assert aws.state == "InService"
    assert max(later - earlier for earlier, later in pairwise([*heartbeats, aws.now])) < 600


def test_an_instance_in_service_sends_no_launch_hook_heartbeats(hook_of: Hook) -> None:
    aws = AutoScaling()
    hook_of(aws).complete()
    aws.heartbeat = lambda *_: pytest.fail("a heartbeat was sent")
    rebooted = hook_of(aws, clock=lambda: aws.now)
    aws.now += 600
    rebooted.heartbeat()
