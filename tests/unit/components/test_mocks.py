"""`quorate.testing.Mocks`, as a user's tests use it."""

import importlib
import logging
import re
import sys

import pulumi
import pytest

from quorate.components import Cluster
from quorate.testing import Mocks

from .conftest import ROOT, run
from .own_program import TRIAL

EXAMPLE = ROOT / "examples/pulumi"
HEADER = f"""
import pulumi
import pulumi_aws as aws
from quorate.components import Cluster
TRIAL = {TRIAL}
"""
EVERY_FEATURE = """
read = {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": aws.s3.Bucket("b").arn}
key = aws.kms.Key("key")
zone = aws.route53.Zone("zone", name="example.org")
certificate = aws.acm.Certificate("certificate", domain_name="example.net")
cluster = Cluster(
    "blue",
    zones=["use1-az1", "use1-az2", "use1-az4"],
    image="resolve:ssm:/image",
    workers=[{"name": "web", "min": 1, "max": 3, "instance_types": ["m7i.large"], "autoscale": True}],
    ingress=[
        {"name": "a", "port": 443, "protocol": "tls", "domains": ["example.com", "www.example.com"]},
        {"name": "b", "port": 444, "protocol": "tls", "domain": "example.org", "hosted_zone": zone.zone_id},
        {"name": "c", "port": 445, "protocol": "tls", "domain": "example.net", "dns": "external"},
        {"name": "d", "port": 446, "protocol": "tls", "certificate": certificate.arn},
    ],
    manager_policies=[aws.iam.Policy("policy", policy="{}").arn],
    monitoring={"topic": aws.sns.Topic("topic").arn},
    durable_volumes={"key": key.arn},
    databases={"main": {"version": 17}},
    service_roles={"app": {"statements": [read]}},
    github={"repository": "acme/shop"},
    flow_logs="cloudwatch",
    **dict.fromkeys(["efs", "backup", "logs", "ecr", "data_transfers"], True),
)
pulumi.export("all", cluster.exports)
"""


@pytest.fixture
def write(tmp_path):
    def written(program):
        (path := tmp_path / "program.py").write_text(HEADER + program)
        return path

    return written


@pytest.mark.parametrize("name", ["__main__.py", "test_program.py"])
def test_the_manual_shows_each_example_as_it_is(name):
    blocks = re.findall(r"```python\n(.*?)```", (ROOT / "docs/clusters/pulumi.md").read_text(), re.DOTALL)
    assert (EXAMPLE / name).read_text() in blocks


@pytest.mark.slow
def test_the_mocks_answer_a_cluster_with_every_feature(write, caplog):
    caplog.set_level(logging.WARNING)
    mocks = Mocks()
    outputs = mocks.run(write(EVERY_FEATURE))

    assert len(mocks.inputs("aws:autoscaling/group:Group")) == 4
    assert "could not check" not in caplog.text
    assert re.findall(r"'(\w+)': None", str(outputs["all"])) == []


def test_a_mocked_preview_has_unknown_ids(caplog):
    Mocks().run(EXAMPLE / "__main__.py", {"quorate:image": "ami-12345678"}, preview=True)
    assert "these checks are postponed" in caplog.text


def test_one_process_can_run_a_program_twice_and_see_a_refusal_between(tmp_path):
    mocks, config = Mocks(), {"quorate:image": "ami-12345678"}
    wrong = (EXAMPLE / "__main__.py").read_text().replace("zone_id=zone", "zone_id=zones[0]")
    (tmp_path / "wrong.py").write_text(wrong)

    with pytest.raises(pulumi.RunError, match=r"use1-az2\.private = .* it is in use1-az1"):
        mocks.run(tmp_path / "wrong.py", config)
    for _ in range(2):
        assert mocks.run(EXAMPLE / "__main__.py", config)["cache"].startswith("sg-")


@pytest.mark.slow
@pytest.mark.parametrize(("region", "zone"), [("eu-central-1", "euc1-az1"), ("ap-southeast-2", "apse2-az3")])
def test_the_mocks_have_the_zones_of_their_region_and_arm_images(write, region, zone):
    program = write(f'Cluster("blue", **TRIAL | {{"zones": ["{zone}"]}}, manager_instance_type="t4g.small")')
    assert Mocks(region, "arm64").run(program)["quorate_cluster_blue"]["region"] == region


def test_a_vpc_outside_the_program_passes_with_a_warning_about_its_subnets(write, caplog):
    network = {"vpc_id": "vpc-12345678", "subnets": {"use1-az1": {"private": "subnet-12345678"}}}
    Mocks().run(write(f'Cluster("blue", **TRIAL, network={network}, egress="endpoints", efs=True)'))
    assert "could not check subnets" in caplog.text


@pytest.mark.slow
def test_a_subclass_answers_the_lookups_of_its_own_program(write):
    class Mine(Mocks):
        def call(self, args):
            return {"bucket": "found"} if args.token == "aws:s3/getBucket:getBucket" else super().call(args)

    program = write('Cluster("blue", **TRIAL); pulumi.export("own", aws.s3.get_bucket(bucket="a").bucket)')
    assert Mine().run(program)["own"] == "found"
    with pytest.raises(Exception, match=r"getBucket failed: .* add one in a subclass"):
        Mocks().run(program)


@pytest.mark.parametrize("preview", [False, True])
def test_empty_mocks_get_an_error_that_names_ours(preview):
    class Empty(pulumi.runtime.Mocks):
        def call(self, args):
            return {}

        def new_resource(self, args):
            return args.name, args.inputs

    _, error = run({}, program=lambda: Cluster("blue", **TRIAL), answers=Empty(), preview=preview)
    assert "quorate.testing.Mocks" in str(error)
    assert ("provider's configuration" in str(error)) == preview


@pytest.mark.slow
@pytest.mark.parametrize("statement", ["import shop_storage", "from shop_parts import storage"])
def test_every_run_declares_the_resources_of_the_modules_beside_the_program(write, tmp_path, statement):
    (tmp_path / "shop_parts").mkdir()
    for name in ("shop_storage.py", "shop_parts/storage.py"):
        (tmp_path / name).write_text("from pulumi_aws import s3\ns3.Bucket('files')\n")
    search_path = list(sys.path)

    for mocks in (Mocks(), Mocks()):
        mocks.run(write(statement))
        assert len(mocks.inputs("aws:s3/bucket:Bucket")) == 1
    assert sys.path == search_path


def test_a_run_imports_its_own_copy_of_a_module_but_not_of_a_library(write, tmp_path, monkeypatch):
    libraries = tmp_path / ".venv/site-packages"
    libraries.mkdir(parents=True)
    names = {"shop_module": tmp_path, "shop_library": libraries}
    for name, directory in names.items():
        (directory / f"{name}.py").write_text("runs = []")
        monkeypatch.syspath_prepend(directory)
    module, library = map(importlib.import_module, names)

    Mocks().run(write("import shop_module, shop_library\nshop_module.runs += [1]\nshop_library.runs += [1]"))

    assert (module.runs, library.runs) == ([], [1])
    assert [sys.modules.pop(name) for name in names] == [module, library]
