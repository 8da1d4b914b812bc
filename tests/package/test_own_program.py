"""Follow the manual's examples of a program with its own VPC, using only the installed wheel."""

import re

import pytest
import yaml

from quorate_lab.lab import Lab

from .installation import install_into_venv
from .lab_project import lab_project, pulumi_environment


def example(installation, section):
    """Return the Python code in a section of the installed manual."""
    text = installation.run("quorate", "docs", "pulumi", section).stdout
    return re.search(r"```python\n(.*?)```", text, re.DOTALL)[1]


@pytest.mark.timeout(900)
def test_a_program_with_its_own_vpc_is_tested_created_and_destroyed(from_wheel, tmp_path):
    program = example(from_wheel, "create-the-vpc-in-the-same-program")
    with lab_project(from_wheel, tmp_path) as project:
        main = project.root / "__main__.py"
        main.write_text(program)
        stack_file = project.root / "Pulumi.lab.yaml"
        stack = yaml.safe_load(stack_file.read_text())
        for key in [key for key in stack["config"] if key.startswith("quorate:") and key != "quorate:image"]:
            del stack["config"][key]
        stack_file.write_text(yaml.safe_dump(stack))
        (project.root / "test_program.py").write_text(example(from_wheel, "test-your-program"))
        # uv is faster than the pip of `pulumi install`.
        install_into_venv(
            project.root / ".venv", "--requirements", "requirements.txt", "pytest", cwd=project.root
        )
        assert "2 passed" in project.run("unshare --net .venv/bin/pytest")

        project.quorate("lab start")
        lab = Lab(project.root / ".lab")
        ec2 = lab.aws.client("ec2")
        vpcs = ec2.describe_vpcs()["Vpcs"]
        environment = pulumi_environment(project)

        def pulumi(arguments, **options):
            return project.run(f"pulumi {arguments} --non-interactive", env=environment, **options)

        pulumi("stack init lab")
        main.write_text(program.replace("zone_id=zone", "zone_id=zones[0]"))
        refused = pulumi("up --yes --skip-preview", code=None)
        assert re.search(r"use1-az2\.private = subnet-\w+: must be .* it is in use1-az1", refused), refused
        assert "quorate:components" not in refused and "Traceback" not in refused
        assert ec2.describe_instances()["Reservations"] == []
        pulumi("destroy --yes --skip-preview")

        main.write_text(program)
        assert "these checks are postponed" in pulumi("up --yes")
        assert lab.wait_healthy().spread == {"use1-az1": 1, "use1-az2": 1, "use1-az4": 1}
        cache = pulumi("stack output cache").strip()
        rules = ec2.describe_security_group_rules()["SecurityGroupRules"]
        to_cache = [rule for rule in rules if rule.get("ReferencedGroupInfo", {}).get("GroupId") == cache]
        assert [(rule["IsEgress"], rule["ToPort"]) for rule in to_cache] == [(True, 6379)]
        assert "postponed" not in pulumi("preview --expect-no-changes")
        main.write_text(program.replace('"10.0.', '"10.1.'))
        pulumi("up --yes --skip-preview --expect-no-changes")

        pulumi("destroy --yes --skip-preview")
        assert ec2.describe_vpcs()["Vpcs"] == vpcs
