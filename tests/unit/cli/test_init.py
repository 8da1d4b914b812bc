"""`quorate init` generates a valid project, prices it and never overwrites."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from moto import mock_aws

from quorate.cli import init
from quorate.client import offered_zones
from quorate.errors import Failed, Unknown, UsageError
from quorate.project.init import zones
from quorate.project.init.requirement import requirement_from
from quorate.resources import resource_path
from quorate.settings.parsing import parse
from quorate.settings.preflight.check_quotas import quota_demands
from quorate_lab.hosts.registry import ADDRESS

TRIAL = ("--region", "us-east-1", "--zones", "use1-az1")
PRODUCTION = ("--region", "us-east-1", "--size", "production")
THREE_ZONES = ("--zones", "use1-az1,use1-az2,use1-az4")


@pytest.fixture(autouse=True)
def empty_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("AWS_CONFIG_FILE", str(tmp_path / "none"))
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    for name in ("AWS_REGION", "AWS_DEFAULT_REGION", "AWS_PROFILE"):
        monkeypatch.delenv(name, raising=False)


@pytest.fixture
def generate(capsys):
    def run(*options):
        assert init.run(["mine", *options, "--json"]) == 0
        return json.loads(capsys.readouterr().out)

    return run


def config(stack):
    return yaml.safe_load(Path(f"mine/Pulumi.{stack}.yaml").read_text())["config"]


def offer(monkeypatch, zones_by_type):
    def offered(region, name):
        return offered_zones.OfferedZones(region, (), tuple(f"apne1-az{n}" for n in zones_by_type[name]))

    monkeypatch.setattr(zones, "offered_zones", offered)


def test_init_generates_a_lab_project_with_the_labs_aws_settings_and_no_cost(generate):
    result = generate("--lab")

    ours = yaml.safe_load(resource_path("Pulumi.lab.yaml").read_text())["config"]
    assert all(config("lab")[key] == value for key, value in ours.items() if key.startswith("aws:"))
    assert parse(config("lab"), project="quorate", stack="lab").spread == (2, 2, 1)
    assert f"image: {ADDRESS}/busybox" in Path("mine/compose.yaml").read_text()
    assert result["cost"] is None and result["next"][:2] == ["cd mine", "quorate lab up"]


def test_a_generated_trial_cluster_plus_one_replacement_fits_a_new_accounts_quotas(capsys):
    init.run(["mine", *TRIAL])

    settings = parse(config("trial"), project="quorate", stack="trial")
    assert settings.spread == (1,) and settings.managers_schedulable and settings.durable_volumes
    assert all(demand.most <= demand.quota.default for demand in quota_demands(settings))
    output = " ".join(capsys.readouterr().out.split())
    assert "does not survive" in output and "25.23 USD" in output and "Not included: data transfer" in output


def test_the_init_cost_estimate_includes_workers_disks_gateways_addresses_and_keys(generate):
    cost = generate(*PRODUCTION, *THREE_ZONES)["cost"]
    hourly = 5 * 0.0208 + 3 * 0.096 + 3 * (0.045 + 0.005)
    monitoring, logs = 11.68, 8 * 0.53
    assert cost["monthly"] == pytest.approx(hourly * 730 + 8 * 30 * 0.08 + 4 + monitoring + logs)


def test_init_notes_that_prices_in_the_chosen_region_may_differ_from_its_estimate(capsys):
    init.run(["mine", "--region", "eu-west-1", "--zones", "euw1-az1"])
    assert "prices in eu-west-1 may be higher" in " ".join(capsys.readouterr().out.split())


@pytest.mark.slow
def test_init_looks_up_the_regions_zones_in_ec2(generate):
    with mock_aws():
        assert generate(*PRODUCTION)["zones"] == ["use1-az1", "use1-az2", "use1-az4"]


def test_init_skips_zones_without_nat_gateways_and_unavailable_instance_types(generate, monkeypatch):
    offer(monkeypatch, {"t3.small": "1234", "t3a.small": "", "m6i.large": "12", "m5.large": "1234"})

    result = generate("--region", "ap-northeast-1", "--size", "production")

    assert result["zones"] == ["apne1-az1", "apne1-az2", "apne1-az4"]
    assert config("prod")["quorate:managerInstanceTypes"] == ["t3.small"]
    assert config("prod")["quorate:workers"][0]["instanceTypes"] == ["m5.large"]


def test_init_refuses_a_production_cluster_in_a_region_with_two_zones(generate, monkeypatch):
    offer(monkeypatch, dict.fromkeys(["t3.small", "t3a.small", "m6i.large", "m5.large"], "12"))
    with pytest.raises(Failed, match="3 or more zones"):
        generate(*PRODUCTION)


def test_init_suggests_working_offline_if_an_aws_lookup_fails(generate, monkeypatch):
    def unreachable(*_):
        raise Unknown("timed out")

    monkeypatch.setattr(zones, "offered_zones", unreachable)
    with pytest.raises(Unknown, match="--zones"):
        generate(*PRODUCTION)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ((), "pass --region"),
        (("--lab", "--stack", "prod"), "cannot be used with --lab"),
        (("--cluster", "mine", "--size", "small"), "cannot be used with --cluster"),
        (("--lab", "--github", "acme/shop"), "needs a directory with a Compose file"),
        (("--lab", "--name", "a: {{ b }}"), "invalid project name"),
        (("--lab", "--name", "aws-demo"), "reserved"),
        ((*TRIAL, "--stack", "../up"), "invalid --stack"),
        ((*TRIAL, "--stack", "lab"), "reserved"),
        (("--region", "Frankfurt"), "invalid region"),
        ((*PRODUCTION, "--zones", "us-east-1a"), "expected a zone ID"),
        ((*PRODUCTION, "--zones", "use1-az1,use1-az2"), "3 or more"),
        ((*PRODUCTION, "--zones", "use1-az1,use1-az2,euw1-az1"), "one region"),
        (("--region", "us-east-1", "--zones", "euc1-az1"), "not in us-east-1"),
    ],
)
def test_init_with_invalid_options_writes_nothing(generate, options, message):
    with pytest.raises(UsageError, match=message):
        generate(*options)
    assert not Path("mine").exists()


def test_init_keeps_a_name_that_yaml_would_read_as_a_boolean_a_string(generate):
    generate("--lab", "--name", "no")
    assert yaml.safe_load(Path("mine/Pulumi.yaml").read_text())["name"] == "no"


def test_an_init_dry_run_writes_no_files(generate):
    assert "Pulumi.yaml" in generate(*TRIAL, "--check")["created"]
    assert not Path("mine").exists()


@pytest.mark.parametrize("create", [Path.write_text, Path.symlink_to])
def test_init_writes_no_files_if_one_of_them_already_exists(generate, create):
    Path("mine").mkdir()
    create(Path("mine/requirements.txt"), "flask")
    with pytest.raises(Failed, match="never overwrites"):
        generate("--lab")
    assert [path.name for path in Path("mine").iterdir()] == ["requirements.txt"]


def test_a_second_init_adds_only_missing_files_and_keeps_the_compose_file(generate):
    generate("--lab")
    Path("mine/__main__.py").unlink()
    Path("mine/compose.yaml").write_text("mine")

    assert generate("--lab")["created"] == ["__main__.py"]
    assert Path("mine/compose.yaml").read_text() == "mine"


def test_a_new_project_gets_a_copy_of_quorate_and_the_locked_dependencies(generate):
    generate(*TRIAL)

    (wheel,) = Path("mine").glob("*.whl")
    requirements = Path("mine/requirements.txt").read_text()
    lock = resource_path("requirements/program.txt").read_text()
    assert f"./{wheel.name} --hash=" in requirements
    assert set(lock.splitlines()) < set(requirements.splitlines())


def test_a_second_init_keeps_the_requirements_of_an_earlier_version(generate):
    generate(*TRIAL)
    Path("mine/requirements.txt").write_text("quorate-swarm @ file:///clone\n")

    assert generate(*TRIAL, "--stack", "other")["created"] == ["Pulumi.other.yaml"]


@pytest.mark.parametrize(
    "option",
    ["--domain=example.com", "--notify=ops@example.com", "--name=other", "--zones=use1-az2"],
)
def test_a_second_init_refuses_an_option_that_the_kept_files_would_ignore(generate, option):
    generate(*TRIAL)
    with pytest.raises(Failed, match="never overwrites"):
        generate(*TRIAL, option)


def test_a_second_init_prices_the_stack_file_that_it_keeps(generate):
    first = generate(*TRIAL)
    file = Path("mine/Pulumi.trial.yaml")
    file.write_text(file.read_text().replace("egress: public", "egress: single"))

    second = generate(*TRIAL)

    assert second["created"] == []
    assert second["cost"] != first["cost"]


GIT = {"vcs_info": {"vcs": "git", "commit_id": "abc123", "requested_revision": "main"}}


@pytest.mark.parametrize(
    ("url", "details", "expected", "warns"),
    [
        ("https://example.com/q.git", GIT, "git+https://example.com/q.git@abc123", False),
        ("https://me:SECRET@example.com:8443/q", GIT, "git+https://example.com:8443/q@abc123", True),
        ("https://SECRET@example.com/q", GIT, "git+https://example.com/q@abc123", True),
        ("ssh://git@example.com/q", GIT, "git+ssh://git@example.com/q@abc123", False),
        ("ssh://git:SECRET@example.com/q", GIT, "git+ssh://git@example.com/q@abc123", True),
        ("https://example.com/q.whl?X-Amz-Signature=SECRET", {}, "https://example.com/q.whl", True),
        (
            "https://example.com/q.zip",
            {"subdirectory": "a"},
            "https://example.com/q.zip#subdirectory=a",
            False,
        ),
        ("file:///deleted%20folder/q.whl", {}, "file:///deleted%20folder/q.whl", True),
    ],
)
def test_the_generated_requirements_name_the_install_source_without_credentials(
    url, details, expected, warns
):
    requirement = requirement_from(json.dumps({"url": url, **details}))
    assert requirement.line == f"quorate-swarm @ {expected}"
    assert bool(requirement.warning) is warns and "SECRET" not in requirement.warning


@pytest.mark.parametrize("record", ["", "[]", "{}", '{"url": 1}'])
def test_init_never_falls_back_to_pypi_if_its_own_install_source_is_unknown(record):
    requirement = requirement_from(record)
    assert requirement.line.startswith("#") and requirement.warning


@pytest.mark.parametrize(
    ("region", "zone"),
    [("ap-southeast-2", "apse2-az1"), ("eu-central-1", "euc1-az1"), ("us-gov-west-1", "usgw1-az1")],
)
def test_init_accepts_zone_ids_of_the_chosen_region(region, zone):
    assert init.run(["mine", "--region", region, "--zones", zone, "--check"]) == 0


def test_init_rejects_an_empty_directory_name():
    with pytest.raises(UsageError, match="empty string"):
        init.run(["", "--lab", "--check"])


def test_notify_gives_even_a_trial_its_alarms_and_their_recipients(generate):
    with pytest.raises(UsageError, match="invalid --notify"):
        generate(*TRIAL, "--notify", "a@example.com\nquorate:protect: true")

    generate(*TRIAL, "--notify", "o'neil@example.com", "--notify", "b@example.com")

    keys = config("trial")
    assert keys["quorate:monitoring"] == ["o'neil@example.com", "b@example.com"]
    assert keys["quorate:logs"] == {"databases": True}


@pytest.mark.parametrize("options", [TRIAL, PRODUCTION + THREE_ZONES, ["--lab"]])
def test_init_leaves_the_protections_to_their_defaults(generate, options):
    stack = generate(*options, "--domain", "example.com")["stack"]

    keys = {key: value for key, value in config(stack).items() if key.startswith("quorate:")}
    settings = parse(keys, project="mine", stack=stack)
    assert settings.backup and settings.durable_volumes and settings.pin_volumes and settings.auto_rebalance
    is_trial = options is TRIAL
    assert (settings.manager_reserve, settings.attach_managers) == (is_trial, not is_trial)
    assert settings.ingress[0].zonal_shift is not is_trial
    assert not settings.model_fields_set & {
        *("backup", "durable_volumes", "pin_volumes", "auto_rebalance", "tls_policy"),
        *("manager_reserve", "attach_managers", "cross_zone"),
    }
