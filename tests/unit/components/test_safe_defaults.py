"""A cluster that sets no optional key keeps its data and its quorum."""

import json
from base64 import b64decode
from itertools import dropwhile

import pulumi
import pytest
from pulumi.runtime.rpc import is_rpc_secret

from quorate.components import Cluster, load_settings
from quorate.contract.reports import Report, ReportedManager, ReportedVersions
from quorate.settings import Settings
from quorate_lab.pulumi_engine.monitor import InvokeRefused

from .conftest import Answers, changed, run

ZONES = ["use1-az1", "use1-az2", "use1-az4"]
BASE = {"zones": ZONES, "image": "ami-12345678"}
POOL = {"name": "general", "min": 1, "max": 3, "instance_types": ["t3.small"]}
WEB = {"name": "web", "port": 80}
SINGLE = {"managers": 1, "survive": "none", "managers_schedulable": True, "ingress": [WEB]}
SUBNETS = {zone: {"private": f"subnet-0000000{zone[-1]}"} for zone in ZONES}
NETWORK = {"vpc_id": "vpc-12345678", "subnets": SUBNETS}
FILE_SYSTEM = "aws:efs/fileSystem:FileSystem"
BUCKET = "aws:s3/bucket:Bucket"
ATTACHMENT = "aws:autoscaling/attachment:Attachment"


def declare(answers=None, **keys):
    return run({}, program=lambda: Cluster("shop", **BASE | keys), project="shop", answers=answers)


def deployed(answers=None, **keys):
    stack, error = declare(answers, **keys)
    assert error is None, error
    return stack


def refused(answers, **keys):
    stack, error = declare(answers, **keys)
    assert isinstance(error, pulumi.RunError) and stack.resources == []
    return str(error)


def plan_of(stack):
    items = [json.loads(item.inputs["item"]) for item in stack.of("aws:dynamodb/tableItem:TableItem")]
    (plan,) = (item for item in items if item["id"]["S"] == "plan")
    return json.loads(plan["document"]["S"])


def after(stack, answers=Answers, **documents):
    """Return the answers of an account in which this stack is deployed."""
    return answers(outputs=stack.outputs, documents={"plan": json.dumps(plan_of(stack)), **documents})


def test_the_swarm_is_backed_up_and_services_stay_with_their_data():
    stack = deployed(workers=[POOL])

    plan = plan_of(stack)
    assert [bucket.retained for bucket in stack.of(BUCKET)] == [True]
    assert plan["backup"] and plan["durable_volumes"]
    # Released agents read an omitted key as false.
    assert plan["pin_volumes"] is True and plan["auto_rebalance"] is True


def test_shared_files_are_backed_up_and_outlive_the_stack():
    stack = deployed(efs=True)
    (files,) = stack.of(FILE_SYSTEM)
    assert (len(stack.of("aws:efs/backupPolicy:BackupPolicy")), files.retained) == (1, True)


def test_containers_cannot_take_the_memory_and_disk_of_raft():
    templates = deployed(managers_schedulable=True).of("aws:ec2/launchTemplate:LaunchTemplate")
    documents = [json.loads(b64decode(template.inputs["userData"])) for template in templates]
    assert [document.get("reserve") for document in documents] == ["yes"] * 3


def test_a_load_balancer_without_pools_crosses_zones_can_shift_and_refuses_cbc():
    certificate = f"arn:aws:acm:us-east-1:123456789012:certificate/{0:036}"
    https = {"name": "https", "port": 443, "protocol": "tls", "certificate": certificate}
    stack = deployed(managers_schedulable=True, ingress=[https])

    (balancer,) = stack.of("aws:lb/loadBalancer:LoadBalancer")
    (listener,) = stack.of("aws:lb/listener:Listener")
    assert balancer.inputs["enableCrossZoneLoadBalancing"] and balancer.inputs["enableZonalShift"]
    assert "-Res-" in listener.inputs["sslPolicy"]


def test_only_a_new_single_node_is_detached_and_a_cluster_keeps_its_value():
    new, attached = deployed(**SINGLE), deployed(**SINGLE, attach_managers=True)

    assert new.of(ATTACHMENT) == []
    assert deployed(after(attached), **SINGLE).of(ATTACHMENT)
    assert plan_of(deployed(after(new), **SINGLE, workers=[POOL]))["attach_managers"] is False
    assert deployed(Answers(outputs=attached.outputs), **SINGLE).of(ATTACHMENT), "without a plan"


def test_a_new_pool_keeps_cross_zone_until_it_is_turned_off():
    keys = {"managers_schedulable": True, "ingress": [WEB]}
    pooled = deployed(after(deployed(**keys)), **keys, workers=[POOL])

    for opt_out, expected in (({}, True), ({"cross_zone": False}, False)):
        stack = deployed(after(pooled), **keys, workers=[POOL], **opt_out)
        (balancer,) = stack.of("aws:lb/loadBalancer:LoadBalancer")
        assert balancer.inputs["enableCrossZoneLoadBalancing"] is expected


def test_a_pool_that_rules_out_durable_volumes_needs_the_opt_out(plain):
    workers = [POOL | {"instance_types": ["t2.small"]}]

    for answers in (after(plain), Answers(outputs=plain.outputs)):
        assert "or set durableVolumes: false" in refused(answers, workers=workers)
    deployed(after(plain), workers=workers, durable_volumes=False)


def test_loaded_settings_get_the_defaults_of_the_arguments_that_override_them():
    def program():
        settings, region, vpc = load_settings()
        Cluster(settings.cluster, settings, region, vpc, efs=True)

    stack, error = run(changed(backup=False), program=program)

    assert error is None
    assert [files.retained for files in stack.of(FILE_SYSTEM)] == [True]
    assert stack.of(BUCKET) == []


@pytest.mark.parametrize(("keys", "buckets"), [({}, 1), ({"backup": False}, 0)])
def test_settings_that_are_built_in_python_get_the_same_defaults(keys, buckets):
    stack, error = run({}, program=lambda: Cluster("shop", Settings(**BASE, **keys)))
    assert (error, len(stack.of(BUCKET))) == (None, buckets)


def test_only_the_first_update_of_an_older_stack_names_the_defaults_and_their_cost(monkeypatch):
    keys = {"efs": True, "managers_schedulable": True, "ingress": [WEB], "auto_rebalance": False}
    warnings = []
    monkeypatch.setattr("pulumi.log.warn", warnings.append)
    stack = deployed(**keys)
    deployed(after(stack), **keys)
    assert warnings == []

    del stack.outputs["quorate_cluster_shop"]["safeDefaults"]
    deployed(after(stack), **keys)

    assert all("Cost: " in warning and "To opt out" in warning for warning in warnings)
    assert {warning.split()[0].removeprefix('Cluster("shop").') for warning in warnings} == {
        *("backup", "pin_volumes", "durable_volumes", "efs_backups", "efs_retain", "manager_reserve"),
        *("cross_zone", "ingress[0].zonal_shift"),
    }


def test_an_older_stack_with_a_permissions_boundary_is_told_to_widen_it(monkeypatch):
    keys = {"permissions_boundary": "arn:aws:iam::123456789012:policy/boundary"}
    stack = deployed(**keys)
    del stack.outputs["quorate_cluster_shop"]["safeDefaults"]
    warnings = []
    monkeypatch.setattr("pulumi.log.warn", warnings.append)

    deployed(after(stack), **keys)

    assert any("permissions_boundary must allow" in warning for warning in warnings)


@pytest.mark.parametrize("key", ["backup", "durable_volumes"])
def test_only_an_explicit_value_shortens_a_retention(key):
    stack = deployed(**{key: {"retention": "90d"}})

    assert f"{key}.retention = (not set)" in refused(after(stack))
    assert "older than 14 days" in refused(after(stack), **{key: True})
    deployed(after(stack), **{key: {"retention": "14d"}})


@pytest.mark.parametrize("key", ["backup", "durable_volumes", "logs"])
def test_a_retention_that_cannot_be_read_from_aws_is_known_from_the_outputs(key):
    stack = deployed(**{key: {"retention": "90d"}})
    assert f"{key}.retention = (not set)" in refused(Answers(outputs=stack.outputs), **{key: True})


class LogsDenied(Answers):
    """Only the stack's record tells which log groups exist."""

    def call(self, args):
        if args.token.endswith(":getLogGroup"):
            raise InvokeRefused("api error AccessDeniedException")
        return super().call(args)


@pytest.mark.parametrize(
    ("key", "before", "omitted", "explicit"),
    [
        ("logs", {"logs": True}, {}, {"logs": False}),
        ("flow_logs", {"flow_logs": "cloudwatch"}, {}, {"flow_logs": "none"}),
        ("logs.databases", {"logs": {"databases": True}}, {"logs": True}, {"logs": {"databases": False}}),
    ],
)
def test_only_an_explicit_value_deletes_logs(key, before, omitted, explicit):
    keys = {"protect": False, "databases": {"db": {"version": 17}}}
    stack = deployed(**keys, **before)

    assert f"{key} = (not set)" in refused(after(stack, LogsDenied), **keys, **omitted)
    deployed(after(stack, LogsDenied), **keys, **explicit)


def test_settings_that_are_built_in_python_can_consent_to_deleting_logs():
    answers = after(deployed(logs=True))
    _, error = run({}, program=lambda: Cluster("shop", Settings(**BASE, logs=False)), answers=answers)
    assert error is None


def test_a_file_system_that_is_not_retained_yet_is_deleted_only_on_request():
    stack = deployed(efs=True, efs_retain=False, protect=False)

    assert "first run an update with efs: true" in refused(after(stack), protect=False)
    assert deployed(after(stack), efs_retain=False, protect=False).of(FILE_SYSTEM) == []


def test_the_destroy_output_names_what_stays_billed_and_only_a_comment_deletes_it(deploy):
    # An earlier update may have had these features.
    lines = deploy(backup=False, durableVolumes=False).outputs["destroy"].splitlines()
    remaining = list(dropwhile(lambda line: "are billed" not in line, lines))

    assert all(line.startswith("#") for line in remaining)
    for expected in ("backup bucket", "durable volumes", "EFS", "quorate down --delete-data --cluster"):
        assert any(expected in line for line in remaining), expected


class OneZone(Answers):
    """All subnets are in use1-az1. With `error`, their lookup fails."""

    error = ""

    def call(self, args):
        if not args.token.endswith(":getSubnet"):
            return super().call(args)
        if self.error:
            raise InvokeRefused(self.error)
        subnet = {"vpcId": "vpc-12345678", "cidrBlock": "10.0.0.0/20", "availableIpAddressCount": 4000}
        return subnet | {"availabilityZoneId": "use1-az1"}


@pytest.mark.parametrize("preflight", ["refuse", "warn"])
@pytest.mark.parametrize(
    ("error", "expected"),
    [("api error RequestLimitExceeded", "could not read the zone of subnet-"), ("", "in use1-az2")],
    ids=["unknown", "wrong"],
)
def test_a_new_subnet_in_a_wrong_or_unknown_zone_is_refused(error, expected, preflight):
    answers = OneZone()
    answers.error = error
    assert expected in refused(answers, network=NETWORK, preflight=preflight)


def test_a_failed_lookup_does_not_block_subnets_that_are_in_use():
    answers = after(deployed(network=NETWORK), OneZone)
    answers.error = "api error RequestLimitExceeded"
    deployed(answers, network=NETWORK, workers=[POOL])


class Engines(Answers):
    """The managers run ami-12345678, with Engine 26. The lookup named `failing` fails."""

    failing = ""
    engines = {"ami-12345678": "26.1.5", "ami-00000020": "20.10.24", "ami-00000028": "28.5.2"}  # noqa: RUF012

    def call(self, args):
        function = args.token.rpartition(":")[2]
        if function == self.failing:
            raise InvokeRefused(f"api error RequestLimitExceeded: {args.args}")
        match function:
            case "getLaunchTemplate":
                return {"imageId": "ami-12345678"}
            case "getInstances":
                return {"ids": ["i-manager"]}
            case "getInstance":
                return {"ami": "ami-12345678"}
            case "getAmi":
                engine = self.engines.get(args.args["filters"][0]["values"][0])
                return super().call(args) | {"tags": {"quorate:engine": engine} if engine else {}}
        return super().call(args)


@pytest.fixture(scope="module")
def plain():
    return deployed()


@pytest.mark.parametrize("preflight", ["refuse", "warn"])
@pytest.mark.parametrize(
    ("image", "failing", "expected"),
    [
        ("ami-00000020", "", "older major engine"),
        ("ami-0000ffff", "", "the tag quorate:engine"),
        ("ami-00000028", "getAmi", "could not read"),
        ("ami-00000028", "getInstances", "could not read"),
    ],
)
def test_a_changed_image_with_an_older_or_unknown_engine_is_refused(
    plain, image, failing, expected, preflight
):
    answers = after(plain, Engines)
    answers.failing = failing
    assert expected in refused(answers, image=image, preflight=preflight)


@pytest.mark.parametrize(("image", "failing"), [("ami-00000028", ""), ("ami-12345678", "getAmi")])
def test_a_newer_engine_and_an_unchanged_image_are_accepted(plain, image, failing):
    answers = after(plain, Engines)
    answers.failing = failing
    deployed(answers, image=image)


def test_an_image_that_overrides_loaded_settings_is_checked_too(deploy):
    def program():
        settings, region, vpc = load_settings()
        Cluster(settings.cluster, settings, region, vpc, image="ami-00000020")

    answers = after(deploy(image="ami-12345678"), Engines)
    stack, error = run(changed(image="ami-12345678"), program=program, answers=answers)

    assert "older major engine" in str(error) and stack.resources == []


def declare_secret(answers, image):
    def program():
        Cluster("shop", **BASE | {"image": pulumi.Output.secret(image)})

    return run({}, program=program, project="shop", answers=answers)


@pytest.mark.parametrize(("failing", "expected"), [("", "older major engine"), ("getAmi", "could not read")])
def test_a_secret_image_is_checked_without_being_printed(plain, failing, expected):
    answers = after(plain, Engines)
    answers.failing = failing

    stack, error = declare_secret(answers, "ami-00000020")

    assert expected in str(error) and stack.resources == []
    assert "ami-00000020" not in str(error)


def test_a_failed_lookup_does_not_print_the_parameter_of_a_secret_image(plain):
    answers = after(plain, Engines)
    answers.failing = "getParameter"

    _, error = declare_secret(answers, "resolve:ssm:/hidden/image")

    assert "could not read" in str(error) and "hidden" not in str(error)


@pytest.mark.parametrize(("image", "failing"), [("ami-00000028", ""), ("ami-12345678", "getAmi")])
def test_a_secret_image_that_is_newer_or_unchanged_is_accepted_and_stays_secret(plain, image, failing):
    answers = after(plain, Engines)
    answers.failing = failing

    stack, error = declare_secret(answers, image)

    assert error is None and image not in str(stack.outputs)
    for template in stack.of("aws:ec2/launchTemplate:LaunchTemplate"):
        assert is_rpc_secret(template.inputs["imageId"])


class Deregistered(Engines):
    """The managers' image is gone."""

    instances = ("i-manager",)
    instance_tags = None

    def call(self, args):
        match args.token.rpartition(":")[2]:
            case "getInstances":
                return {"ids": list(self.instances)}
            case "getInstance":
                return super().call(args) | {"tags": self.instance_tags}
            case "getAmi" if args.args["filters"][0]["values"] == ["ami-12345678"]:
                raise InvokeRefused("Your query returned no results")
        return super().call(args)


def old_report():
    manager = ReportedManager("host-1", "use1-az1-1", "use1-az1", True, "i-manager")
    versions = ReportedVersions("26.1.5", "0.8.0", ("i-manager",))
    return Report(1.0, "swarm", "host-1", 1, 1, "zone", managers=(manager,), versions=(versions,)).to_json()


def test_an_old_report_gives_the_engine_of_a_deregistered_image(plain):
    answers = after(plain, Deregistered, report=old_report())

    assert "older major engine" in refused(answers, image="ami-00000020")
    assert "the tag quorate:engine" in refused(answers, image="ami-0000ffff")
    deployed(answers, image="ami-00000028")


def test_without_a_report_a_deregistered_image_needs_a_tag_on_its_managers(plain):
    answers = after(plain, Deregistered)
    assert "give i-manager the tag quorate:engine" in refused(answers, image="ami-00000028")

    answers.instance_tags = {"quorate:engine": "26.1.5"}

    assert "older major engine" in refused(answers, image="ami-00000020")
    deployed(answers, image="ami-00000028")


def test_a_cluster_that_has_lost_its_managers_and_their_image_gets_any_new_one(plain):
    answers = after(plain, Deregistered, report=old_report())
    answers.instances = ()
    deployed(answers, image="ami-00000020")
