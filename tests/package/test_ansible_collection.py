"""Ansible's own tools find and accept the installed collection. test_lab_project.py runs it on a cluster."""

import json
import shutil

import pytest

from quorate import __version__

from .installation import CHECKOUT, Installation, install_into_venv

PLAY = "- {hosts: localhost, gather_facts: false, tasks: [quorate.swarm.request: {kind: scale, pool: a}]}"


@pytest.fixture(scope="module")
def other_ansible(workspace):
    """An environment with Ansible and ansible-lint, but without Quorate."""
    home = workspace / "other-ansible"
    install_into_venv(home / "venv", "-r", "requirements/image.txt", cwd=CHECKOUT)
    return Installation(home / "venv", home / "venv/bin", home)


def site_packages(installation):
    (site,) = installation.prefix.glob("lib/*/site-packages")
    return site


def test_ansible_lists_the_collection_with_the_packages_version(installed, tmp_path):
    command = (installed.prefix / "bin/ansible-galaxy", "collection", "list", "--format=json")

    listed = json.loads(installed.run(*command, cwd=tmp_path, input="").stdout)

    assert {"quorate.swarm": {"version": __version__}} in listed.values()


def test_a_play_finds_the_module_after_the_manuals_first_command(installed, tmp_path):
    (tmp_path / "play.yml").write_text(PLAY)
    manual = installed.run("quorate", "docs", "ansible").stdout.splitlines()
    activate = manual[manual.index("```sh") + 1]

    result = installed.run(
        "sh", "-ec", f"{activate}; ansible-playbook play.yml", cwd=tmp_path, input="", code=2
    )

    assert "scale requires `size`" in result.stdout


@pytest.mark.parametrize(
    ("kind", "name"), [("module", "request"), ("lookup", "zone_ids"), ("lookup", "warm_instances")]
)
def test_ansible_doc_shows_a_plugin_under_both_of_its_names(without_extras, kind, name):
    settings = {"ANSIBLE_CONFIG": str(site_packages(without_extras) / "quorate/_data/ansible/ansible.cfg")}
    quiet = {"PYTHONWARNINGS": "ignore:DSA is deprecated"}  # Ansible imports it from cryptography.

    shown = without_extras.run("ansible-doc", "-t", kind, f"quorate.swarm.{name}", env=quiet, input="")
    short = without_extras.run("ansible-doc", "-t", kind, f"quorate_{name}", env=settings | quiet, input="")

    assert f"quorate.swarm.{name}" in shown.stdout.splitlines()[0]
    assert "RETURN VALUES" in shown.stdout
    assert "RETURN VALUES" in short.stdout
    assert shown.stderr == short.stderr == ""


def test_the_collection_and_the_examples_pass_ansible_lints_production_profile(
    without_extras, other_ansible, tmp_path
):
    site = site_packages(without_extras)
    shutil.copytree(site / "ansible_collections", tmp_path / "ansible_collections")
    for example in ("drain-node", "rolling-maintenance"):
        shutil.copy(site / f"quorate/_data/examples/{example}/play.yml", tmp_path / f"{example}.yml")
    command = ("ansible-lint", "--offline", "--strict", "--profile=production", "--nocolor")
    settings = {"ANSIBLE_COLLECTIONS_PATH": str(tmp_path)}

    result = other_ansible.run(*command, env=settings, cwd=tmp_path, input="")

    assert "Passed: 0 failure(s), 0 warning(s)" in result.stderr


def test_another_environments_ansible_is_told_to_use_quorates(without_extras, other_ansible, tmp_path):
    (tmp_path / "play.yml").write_text(PLAY)
    settings = {"ANSIBLE_COLLECTIONS_PATH": str(site_packages(without_extras))}

    result = other_ansible.run("ansible-playbook", "play.yml", env=settings, cwd=tmp_path, input="", code=1)

    assert "Use the one in Quorate's Python environment" in result.stderr
    assert "Traceback" not in result.stdout + result.stderr
