"""Follow the README's installation on the oldest and the newest Python, and use the result."""

import json
import re
import shlex
import shutil

import pytest
import yaml

from ..conda_packages import conda_prefix
from ..lab.waiting import eventually
from ..pulumi_cli.command import copy_source, installer_environment
from .installation import Installation, run, uv
from .lab_project import lab_project

pytestmark = [pytest.mark.part("releases"), pytest.mark.timeout(1800)]

ONE_MANAGER = {"quorate:zones": ["use1-az1"], "quorate:managers": 1, "quorate:survive": "none"}


@pytest.fixture(scope="module", params=["3.11", "3.15"])
def python(request):
    return conda_prefix(f"python={request.param}") / "bin/python"


@pytest.fixture(scope="module")
def from_readme(workspace, python):
    home = workspace / python.parents[1].name
    clone = copy_source(home / "clone")
    (arguments,) = re.findall(r"^uv (tool install .*)", (clone / "README.md").read_text(), re.MULTILINE)
    directories = {"UV_TOOL_DIR": str(home / "tools"), "UV_TOOL_BIN_DIR": str(home / "bin")}
    uv(*shlex.split(arguments), cwd=clone, UV_PYTHON=str(python), **directories)
    shutil.rmtree(clone)
    installation = Installation(home / "tools/quorate-swarm", home / "bin", home)
    assert installation.python.samefile(python)
    return installation


def test_a_lab_cluster_comes_up_scales_and_drains(from_readme, tmp_path):
    with lab_project(from_readme, tmp_path) as project:
        shrink(project.root / "Pulumi.lab.yaml")
        assert re.search(r"^ok +ansible: ", project.quorate("doctor"), re.MULTILINE)
        assert "healthy" in project.quorate("lab up --timeout 10m")
        project.quorate("lab image busybox")
        project.quorate("cluster deploy hello compose.yaml")
        (first,) = workers(project)
        assert set(task_nodes(project)) == {first}

        assert "pool general has 2 nodes" in project.quorate("cluster scale general=2")
        (second,) = workers(project) - {first}
        project.quorate(f"cluster drain {first}")

        assert docker(project, "node inspect --format {{.Spec.Availability}} " + first) == ["drain"]
        assert task_nodes(project) == [second] * 3


def test_the_image_playbook_passes_its_syntax_check(from_readme):
    (ansible,) = from_readme.prefix.glob("lib/python3*/site-packages/quorate/_data/ansible")
    command = (from_readme.prefix / "bin/ansible-playbook", "--syntax-check", "--inventory=builder,")
    # Ansible's own SSH agent imports DSA, about which cryptography warns.
    settings = {"ANSIBLE_CONFIG": str(ansible / "ansible.cfg"), "PYTHONWARNINGS": "ignore:DSA is deprecated"}

    result = from_readme.run(*command, ansible / "playbooks/image.yml", env=settings, input="")

    assert "image.yml" in result.stdout
    assert result.stderr == ""


def test_a_projects_requirements_install_an_ansible_that_starts(from_readme, python, tmp_path):
    """Pulumi and the generated workflows install this file with pip."""
    from_readme.run("quorate", "init", "mine", "--lab", cwd=tmp_path)
    venv = tmp_path / "venv"
    run(python, "-m", "venv", venv)
    install = (venv / "bin/pip", "install", "--only-binary=:all:", "--requirement=requirements.txt")
    from_readme.run(*install, env=installer_environment(), cwd=tmp_path / "mine")

    report = from_readme.run(venv / "bin/quorate", "doctor", "--json", cwd=tmp_path / "mine", code=None)

    statuses = {check["name"]: check["status"] for check in json.loads(report.stdout)["checks"]}
    assert statuses["ansible"] == "ok"


def shrink(stack_file):
    """Reduce the sample cluster to one manager and one worker."""
    stack = yaml.safe_load(stack_file.read_text())
    stack["config"] |= ONE_MANAGER
    stack["config"]["quorate:workers"][0]["desired"] = 1
    stack_file.write_text(yaml.safe_dump(stack))


def docker(project, arguments):
    leader = eventually(lambda: project.status()["leader"])
    return project.quorate(f"lab exec {leader} -- docker {arguments}").splitlines()


def workers(project):
    return set(docker(project, "node ls --filter role=worker --format {{.Hostname}}"))


def task_nodes(project):
    """Return the host name of each running task's node."""
    tasks = docker(project, "service ps hello_web --quiet --filter desired-state=running")
    running = '{{if eq .Status.State "running"}}{{.NodeID}}{{end}}'
    nodes = docker(project, f"inspect --format '{running}' {' '.join(tasks)}")
    return docker(project, "node inspect --format {{.Description.Hostname}} " + " ".join(nodes))
