"""The output of `quorate up` on a pseudo-terminal."""

import pytest

from quorate.cli.lifecycle import readiness, up
from quorate.project.lifecycle import up_steps

from ....pseudo_terminal import pseudo_terminal


@pytest.mark.slow
def test_up_shows_its_steps_and_ends_with_the_next_command(operator, monkeypatch):
    operator.client("ssm").put_parameter(Name="/quorate/images/manager", Type="String", Value="ami-785db401")
    monkeypatch.setattr(readiness, "_obstacle", lambda _table: "")
    monkeypatch.setattr(up_steps, "_warn_of_unheard_alarms", lambda *_: None)

    with pseudo_terminal() as shown:
        up.run(["--yes", "--no-deploy"])

    text = shown.decode()
    assert "[2/2] create the cluster" in text
    assert "\x1b[32m✓\x1b[0m wait for the nodes" in text
    assert text.splitlines()[-1].startswith("Next: run `quorate deploy`")
