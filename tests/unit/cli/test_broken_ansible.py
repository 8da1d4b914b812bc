"""Commands start the real Ansible, and report one that crashes before they create anything."""

import json
import os
from importlib.metadata import version
from pathlib import Path

import pytest
from tests.broken_ansible import CAUSE, break_ansible

from quorate.cli import doctor, image, init
from quorate.cli.lifecycle import up
from quorate.client.ansible_program import find_ansible_playbook
from quorate.errors import Failed
from quorate.project.doctor import tools

from ..project.lifecycle.account_resources import publish
from ..project.lifecycle.conftest import operator

__all__ = ["operator"]


@pytest.fixture(autouse=True)
def real_ansible(operator, monkeypatch):
    monkeypatch.setattr(tools, "find_ansible_playbook", find_ansible_playbook)


@pytest.fixture
def broken(operator, tmp_path):
    os.environ.update(break_ansible(tmp_path))


def ansible_check(capsys):
    capsys.readouterr()
    doctor.run(["--json"])
    (check,) = (
        check for check in json.loads(capsys.readouterr().out)["checks"] if check["name"] == "ansible"
    )
    return check


def test_doctor_shows_the_version_of_an_ansible_that_starts_under_any_locale(operator, capsys):
    os.environ["LC_ALL"] = "C"

    check = ansible_check(capsys)

    assert (check["status"], check["message"]) == ("ok", version("ansible-core"))


@pytest.mark.parametrize("folder", ["shop", "local", "."], ids=["aws", "lab", "no project"])
def test_doctor_reports_why_ansible_does_not_start(broken, tmp_path, monkeypatch, capsys, folder):
    if folder == "local":
        init.run([str(tmp_path / folder), "--lab"])
    monkeypatch.chdir(tmp_path / folder)

    check = ansible_check(capsys)

    assert check["status"] == "failed"
    assert check["message"].endswith(CAUSE)
    assert "Reinstall Quorate" in check["fix"]


def test_up_refuses_a_broken_ansible_even_if_it_builds_no_image(operator, broken, capsys):
    publish(operator)
    before = operator.writes()

    with pytest.raises(Failed, match="1 check did not pass"):
        up.run(["--yes"])

    assert CAUSE in capsys.readouterr().out
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])


@pytest.mark.slow
@pytest.mark.parametrize("command", ["build", "ami", "disk"])
def test_an_image_build_refuses_a_broken_ansible_before_any_change(operator, broken, command):
    variables = Path("image.pkrvars.hcl").read_text()

    with pytest.raises(Failed, match=CAUSE):
        image.run([command])

    assert operator.writes() == {}
    assert Path("image.pkrvars.hcl").read_text() == variables
