"""The generated workflows run in a fresh checkout, after the clone that Quorate came from is gone.

The two steps that build an AMI need Debian's servers and an instance.
tests/package/test_ami_build.py runs them.
"""

import os
import shlex
import shutil

import pytest
import yaml

from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from ..github_tokens import GITHUB, assume
from ..package import conftest as package
from ..package.installation import SYSTEM_PYTHON, Installation, run, uv
from ..package.lab_project import LabProject, lab_project, write_application
from ..package.tutorial import commands
from .cloud_records import recorded
from .project_steps import merge

pytestmark = [pytest.mark.part("applications"), pytest.mark.timeout(2400)]
workspace = package.workspace
PARAMETER = "/quorate/shop-trial/images/manager"


@pytest.fixture
def laptop(workspace):
    clone = package.copy_source(workspace / "clone")
    _, *install = shlex.split(commands("aws", "Prerequisites")[0].replace(" . ", " .[lab] "))
    uv(
        *install,
        "--python",
        SYSTEM_PYTHON,
        cwd=clone,
        UV_TOOL_DIR=str(workspace / "tools"),
        UV_TOOL_BIN_DIR=str(workspace / "bin"),
    )
    shutil.rmtree(clone)
    return Installation(workspace / "tools/quorate-swarm", workspace / "bin", workspace)


def run_job(lab, checkout, name, environment):
    """Run a job's scripts as GitHub does, and return their output."""
    file = f".github/workflows/quorate-{name}.yml"
    job, output = yaml.safe_load((checkout / file).read_text())["jobs"][name], ""
    (added := checkout.parent / "path").write_text("")
    environment = environment | job.get("env", {}) | {"GITHUB_PATH": str(added)}
    for step in job["steps"]:
        if role := step.get("with", {}).get("role-to-assume"):
            role = role.replace("${{ vars.AWS_ACCOUNT_ID }}", "123456789012")
            environment |= assume(
                lab.aws.client("sts"), role, job_workflow_ref=f"example/shop/{file}@refs/heads/main"
            )
        elif (script := step.get("run")) and script != "quorate image pin":
            script = script.replace("image build", "image build --check")
            outside = shlex.quote(shlex.join(OutsideClient(lab.names).argv([])))
            script = script.replace("cluster verify", f"cluster verify --via {outside}")
            folder = (job.get("defaults", {}).get("run", {}) | step)["working-directory"]
            path = {"PATH": ":".join([*added.read_text().split(), environment["PATH"]])}
            output += run(
                "bash", "-ec", script, cwd=checkout / folder, env=environment | step.get("env", {}) | path
            ).stdout
    return output


def installed(prefix):
    (site,) = prefix.glob("lib/*/site-packages")
    files = (path for path in (site / "quorate").rglob("*") if path.is_file() and path.suffix != ".pyc")
    contents = {(path.relative_to(site), hash(path.read_bytes()), os.access(path, os.X_OK)) for path in files}
    return contents, {path.name for path in site.glob("*.dist-info") if "setuptools" not in path.name}


def test_both_workflows_install_the_laptops_quorate_and_succeed(laptop, tmp_path):
    shop = LabProject(laptop, write_application(tmp_path / "shop", f"{ADDRESS}/busybox"))
    shop.run("git init --initial-branch main")
    (shop.root / ".gitignore").write_text("*.whl\n")
    with lab_project(laptop, tmp_path) as account:
        account.quorate("lab start", env={"QUORATE_LAB_ENGINE": "26.1"})  # that of the image to build
        exports = dict(word.split("=", 1) for word in shlex.split(account.quorate("lab env")) if "=" in word)
        shop.quorate("init . --region us-east-1 --domain example.com --github example/shop", env=exports)
        lab, stack = Lab(account.root / ".lab"), shop.root / ".quorate/Pulumi.trial.yaml"
        merge(stack, ["config", "quorate:github"], GITHUB)
        # tests/package/test_pulumi_project.py covers `quorate up`. The lab applies the same keys faster.
        keys = yaml.safe_load(stack.read_text())["config"]
        (account.root / "Pulumi.lab.yaml").write_text(
            yaml.safe_dump({"config": keys | {"quorate:cluster": "shop-trial"}})
        )
        lab.aws.client("ssm").put_parameter(Name=PARAMETER, Type="String", Value="ami-785db401")
        account.quorate("lab up --timeout 10m")
        account.quorate("lab image busybox")
        shutil.copy(stack, stack.with_name("Pulumi.staging.yaml"))
        shop.run("git add .")
        shop.run("git -c user.name=test -c user.email=test@example.invalid commit --message Deploy")
        run("git", "clone", shop.root, checkout := tmp_path / "runner/shop")
        environment = {name: value for name, value in os.environ.items() if name.startswith("PIP_")}
        environment |= laptop.environment | exports
        environment |= dict.fromkeys(("HOME", "RUNNER_TEMP"), str(checkout.parent))
        environment["PIP_COMPILE"] = "false"  # Compiling pulumi_aws takes a minute.
        environment["PATH"] = environment["PATH"].replace(f"{laptop.commands}:", "")

        assert "https://shop.example.com" in run_job(lab, checkout, "deploy", environment)
        assert "0 of 0 images deleted" in run_job(lab, checkout, "patch", environment)

        assert recorded(lab, "denials") == []
        (files, packages), (own_files, own_packages) = (
            installed(checkout.parent / "quorate"),
            installed(laptop.prefix),
        )
        assert files == own_files and packages <= own_packages
