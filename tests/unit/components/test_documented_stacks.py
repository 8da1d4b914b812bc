"""The stack files and AWS commands in the README, the Pulumi guide and the AWS tutorial."""

import json
import re
import shlex
import shutil

import pytest
import yaml

from quorate.cli import init

from ...package.tutorial import commands
from .conftest import ROOT, run

README = (ROOT / "README.md").read_text()


def stack_in(page):
    (block,) = re.findall(r"^```yaml\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    return yaml.safe_load(block)["config"]


@pytest.mark.slow
def test_the_stack_file_in_the_pulumi_guide_provisions_five_managers_and_a_pool():
    guide = (ROOT / "docs/clusters/pulumi.md").read_text()
    # The mocks know only one region.
    keys = stack_in(guide.replace("eu-central-1", "us-east-1").replace("euc1-", "use1-"))
    config = {key: value if isinstance(value, str) else json.dumps(value) for key, value in keys.items()}
    stack, error = run(config, stack="prod", project="mine")
    assert error is None
    assert len(stack.of("aws:autoscaling/group:Group")) == 5 + 1


def test_the_tutorial_shows_the_costs_that_init_prints(tmp_path, capsys):
    def cost(size, *options):
        zones = "use1-az1" if size == "trial" else "use1-az1,use1-az2,use1-az4"
        options += ("--region=us-east-1", f"--zones={zones}", f"--size={size}", "--check", "--json")
        init.run([str(tmp_path / "mine"), *options])
        return f"{json.loads(capsys.readouterr().out)['cost']['monthly']:.0f}"

    for options in ([], ["--domain=example.com"]):
        row = " | ".join(cost(size, *options) for size in ("trial", "small", "production"))
        assert f"| {row} |" in (ROOT / "docs/start/aws.md").read_text()


@pytest.mark.slow
@pytest.mark.usefixtures("real_compose")
@pytest.mark.parametrize(("column", "size"), list(enumerate(["trial", "small", "production"])))
def test_the_tutorial_shows_the_cost_of_the_example(column, size, tmp_path, capsys):
    shop = shutil.copytree(ROOT / "examples/app", tmp_path / "shop")
    zones = "use1-az1" if size == "trial" else "use1-az1,use1-az2,use1-az4"
    options = ["--region=us-east-1", f"--zones={zones}", f"--size={size}", "--domain=example.com"]

    init.run([str(shop), *options, "--check", "--json"])

    cost = f"{json.loads(capsys.readouterr().out)['cost']['monthly']:.0f}"
    tutorial = (ROOT / "docs/start/aws.md").read_text()
    assert re.search(r"uploads too \| (.*) \|", tutorial)[1].split(" | ")[column] == cost


def test_the_aws_commands_in_the_readme_are_those_of_a_tutorial():
    block = README.partition("## From a repository to a URL")[2].split("```")[1].removeprefix("sh\n")
    shown = [shlex.join(shlex.split(line, comments=True)) for line in block.splitlines()]
    assert shown == commands("aws", "Create the cluster")
