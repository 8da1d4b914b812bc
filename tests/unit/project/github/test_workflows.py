"""The generated workflows are valid, pin their actions, and never run for pull requests."""

import re
import subprocess
from dataclasses import replace

import pytest
import yaml

from quorate.errors import UsageError
from quorate.project.github.workflows import Workflow, workflow_files
from quorate_lab.checkout import ROOT

PLAIN = Workflow("shop-prod", "eu-central-1", "123456789012", ".quorate/requirements.txt", project=".quorate")
FOLDER = "it's: #1 $(shop) \N{ROCKET}"
UNUSUAL = Workflow(
    "c" * 56, "us-east-1", None, f"{FOLDER}/requirements.txt", "arm64", "1.10", "no", FOLDER, FOLDER
)
DEPLOY = ".github/workflows/quorate-deploy.yml"


def test_workflows_pin_actions_ignore_pull_requests_and_cancel_nothing():
    for text in workflow_files(PLAIN).values():
        actions = re.findall(r"uses: (\S+)", text)
        assert actions and all(re.search("@[0-9a-f]{40}$", action) for action in actions)
        assert "pull_request" not in text
        assert yaml.safe_load(text)["concurrency"]["cancel-in-progress"] is False


def test_names_and_paths_stay_text():
    document = yaml.safe_load(workflow_files(UNUSUAL)[DEPLOY])
    job = document["jobs"]["deploy"]
    assert document[True]["push"]["branches"] == ["1.10"]  # PyYAML reads `on` as a boolean.
    assert (job["environment"], job["runs-on"]) == ("no", "ubuntu-24.04-arm")
    assert [step["working-directory"] for step in job["steps"] if "run" in step] == [FOLDER, FOLDER]


@pytest.mark.parametrize(
    "change", [{"directory": "${{ github.token }}"}, {"project": "a\nb"}, {"branch": "v*"}]
)
def test_a_value_that_github_would_interpret_is_refused(change):
    with pytest.raises(UsageError):
        workflow_files(replace(PLAIN, **change))


@pytest.mark.part("applications")
@pytest.mark.parametrize("workflow", [PLAIN, UNUSUAL])
def test_actionlint_accepts_the_workflows(workflow):
    actionlint = subprocess.check_output([ROOT / "scripts/setup", "actionlint"], text=True).splitlines()[-1]
    for text in workflow_files(workflow).values():
        result = subprocess.run([actionlint, "-"], input=text, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
