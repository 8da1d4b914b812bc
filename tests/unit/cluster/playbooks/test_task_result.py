"""A play gets the names of the task's options instead of flags."""

import pytest

from quorate.cluster.playbooks.task_result import for_play, task_result, with_options
from quorate.contract.forecasts import ServiceForecast
from quorate.contract.requests import Request
from quorate.swarm.rules.refusals import service_refusals
from quorate.swarm.state.services import Leaving


def test_a_refused_drain_names_the_option_and_keeps_its_forecast():
    interrupted = ServiceForecast(service="db", tasks=1, fate=Leaving.INTERRUPTED, reason="it has a volume")
    (refusal,) = map(str, service_refusals(Request("r", "drain"), [interrupted]))

    result = for_play(task_result(1, refusal, forecast={"refused": refusal}, answer={"reason": refusal}))

    assert result["msg"].endswith("Set `interrupt: true` to allow that")
    assert "--interrupt" not in str(result)
    assert result["forecast"] == {"refused": result["msg"]}


def test_a_successful_check_keeps_its_forecast():
    assert for_play(task_result(0, "done", forecast={"services": []}))["forecast"] == {"services": []}


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("or pass --force to stop it", "or set `force: true` to stop it"),
        ("or use --accept-exposure", "or set `accept_exposure: true`"),
        (
            "Pass --hold 1h to keep them. Omit --hold",
            "Set `hold_seconds: 3600` to keep them. Omit `hold_seconds`",
        ),
        ("pass --delete-volumes without names to delete it", "set `delete_all_volumes: true` to delete it"),
        (
            "pass --delete-volumes shop_db.1 '/srv/my data'. Also x\n  - pass --delete-volumes a",
            'set `delete_volumes: ["shop_db.1", "/srv/my data"]`. Also x\n  - set `delete_volumes: ["a"]`',
        ),
        ("pass `--rerun shop_migrate`", 'set `rerun: ["shop_migrate"]`'),
        ("pass --allow env-file --allow local-data", "set `allow: [env-file, local-data]`"),
        ("increase --timeout", "increase `seconds`"),
    ],
)
def test_a_flag_becomes_its_option(message, expected):
    assert with_options(message) == expected


@pytest.mark.parametrize(
    "message",
    [
        "Run `quorate cluster pin db NODE --force`",
        "web--force, --force-new, /srv/--force",
        "    error: use --force",
        "    error: pass `--force` to overwrite it",
        'shop_web has failed: 0 of 1 task; task shop_web.1 (k3v9) on node-1: exec: "--check": not found',
        "0 of 1 task; task shop_web.1 (k3v9): the last probe exited with 2: unknown option --timeout",
    ],
)
def test_commands_names_and_logs_stay_as_they_are(message):
    assert with_options(message) == message
