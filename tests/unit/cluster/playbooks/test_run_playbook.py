"""A failed Ansible run is reported in one line that names the host, the task and the cause.

The input lines are from ansible-runner 2.4 with ansible-core 2.19, reduced to the fields that are read.
"""

from __future__ import annotations

import json

import pytest

from quorate.cluster.playbooks.run_playbook import PlaybookRun

PROGRESS = "2026-12-21T03:47:50Z  ip-10-20-0-5  it is being drained"


def event(kind: str, stdout: str = "", action: str = "ansible.builtin.command", **data: object) -> str:
    return json.dumps({"event": kind, "stdout": stdout, "event_data": {"task_action": action, **data}})


def failed(
    kind: str = "runner_on_failed", task: str = "Tell the chat", host: str = "localhost", **res: str
) -> str:
    return event(kind, "fatal: …", host=host, task=task, res=res)


UNREACHABLE = failed(
    "runner_on_unreachable", "Look at the disk", "node7", msg="Task failed: Connection refused"
)


@pytest.mark.parametrize(
    ("code", "lines", "exit_code", "message"),
    [
        (
            2,
            [failed(msg="non-zero return code", stderr="no route to chat\n")],
            1,
            "drain.yml failed on localhost, task 'Tell the chat': non-zero return code: no route to chat",
        ),
        (4, [UNREACHABLE], 3, "drain.yml failed on node7, task 'Look at the disk': Connection refused"),
        (6, [failed(msg="no"), UNREACHABLE], 1, "drain.yml failed on node7, task 'Look at the disk'"),
        (
            4,
            [
                "[ERROR]: couldn't resolve module/action 'no_such_module'. This often\n",
                "Origin: drain.yml:3:7\n",
            ],
            3,
            "drain.yml: invalid playbook: couldn't resolve module/action 'no_such_module'. This often",
        ),
        (
            1,
            ["[ERROR]: the playbook could not be found"],
            3,
            "drain.yml: Ansible reported an error: the play",
        ),
        (
            1,
            ["Traceback (most recent call last):", "    code = ExitCode.UNKNOWN_ERROR or 1", "KeyError: 'a'"],
            3,
            "drain.yml: Ansible reported an error: KeyError: 'a'",
        ),
        (
            139,
            ["Fatal Python error: Segmentation fault"],
            3,
            "drain.yml: Ansible exited with code 139: Fatal",
        ),
        (5, [], 3, "drain.yml: invalid Ansible option: run it again with -v"),
        (250, [UNREACHABLE], 3, "drain.yml: internal error in Ansible"),
        (137, [], 3, "drain.yml: Ansible exited with code 137"),
    ],
)
def test_each_ansible_exit_code_becomes_a_one_line_error(
    code: int, lines: list[str], exit_code: int, message: str
) -> None:
    run = PlaybookRun()
    assert [run.read(line) for line in lines] == [None] * len(lines)
    error = run.error("drain.yml", code)
    assert error is not None and error.exit_code == exit_code
    assert str(error).startswith(message) and "\n" not in str(error)


def test_a_playbook_run_always_shows_progress_but_ansible_output_only_when_verbose() -> None:
    lines = [
        "[WARNING]: No inventory was parsed",
        event("playbook_on_task_start", "TASK [Drain] ****", "quorate_request"),
        event("verbose", PROGRESS, "quorate_request"),
        event("verbose", "Using ansible.cfg as config file", ""),
        event("runner_on_ok", "changed: [localhost]", "quorate_request", res={"exit_code": 0}),
        event("runner_on_ok", "", res={"changed": False}),
    ]
    quiet, verbose = PlaybookRun(), PlaybookRun(verbose=True)
    assert [text for line in lines if (text := quiet.read(line))] == [PROGRESS]
    assert len([text for line in lines if (text := verbose.read(line))]) == 5
    assert quiet.result == {"exit_code": 0}
    assert quiet.error("drain.yml", 0) is None
