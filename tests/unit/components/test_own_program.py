"""The `Cluster` component in a user's own Pulumi program."""

import pulumi
import pulumi_aws as aws
import pytest

from quorate.components import Cluster, ClusterArgs, arguments, load_settings, run_program
from quorate.settings import Settings
from quorate.settings.schema.fields import model_within
from quorate.settings.validation.region import Region

from ...sampling import sampled
from .conftest import ACCOUNT, ZONES, Answers, changed, run
from .own_program import TRIAL, deployed

REGION = Region("us-east-1", "aws", ACCOUNT, {zone: name for name, zone in ZONES.items()})
POOL = {"name": "web", "min": 1, "max": 2, "instance_types": ["t3.small"]}
UNSAFE = TRIAL | {"zones": ["use1-az1", "use1-az2"], "layout": [3, 2], "survive": "zone"}


def urns(stack):
    return {resource.urn for resource in stack.resources}


def test_every_configuration_key_is_a_typed_argument_of_the_cluster_component():
    def key_sets(model):
        yield set(model.model_fields) - {"cluster"}
        for field in model.model_fields.values():
            if inner := model_within(field.annotation):
                yield from key_sets(inner)

    typed = [
        set(member.__annotations__)
        for member in vars(arguments).values()
        if type(member) is type(ClusterArgs)
    ]
    assert set(map(frozenset, key_sets(Settings))) == set(map(frozenset, typed))


@pytest.mark.parametrize(
    "program",
    [
        lambda: Cluster("blue", **UNSAFE),
        lambda: Cluster("blue", Settings(**UNSAFE)),
        lambda: Cluster("blue", Settings(**UNSAFE), REGION),
        lambda: Cluster("blue", Settings(**TRIAL).model_copy(update=UNSAFE), REGION),
        lambda: Cluster("shop-lab", *load_settings(), layout=[3, 2, 0]),
    ],
)
def test_quorum_rules_apply_however_the_cluster_component_is_constructed(program):
    stack, error = run(changed(), program=program, project="shop")
    assert "must meet survive: zone" in str(error)
    assert stack.resources == []


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        (lambda: {"vpc_cdir": "x"}, r"vpc_cdir = x: .* vpc_cidr"),
        (lambda: {"vpc_cidr": "10.0.0.0/28"}, r'Cluster\("blue"\).vpc_cidr = 10.0.0.0/28'),
        (lambda: {"image": None}, r"image = \(not set\)"),
        (lambda: {"image": pulumi.Output.from_input("debian")}, "image = debian"),
        (lambda: {"tags": {"a": pulumi.Output.secret("b")}}, r"tags.a = \(secret\)"),
        (lambda: {"region": "us-east-1"}, "region in a provider"),
        (lambda: {"cluster": "green"}, "first argument"),
        (lambda: {"ingress": [{"name": "a", "port": 80, "sources": ["x"]}]}, r"sources\[0\] = x"),
    ],
)
def test_an_invalid_cluster_argument_is_named_in_the_error(keys, message):
    with pytest.raises(pulumi.RunError, match=message):
        deployed(lambda: Cluster("blue", **TRIAL | keys()))


def test_two_clusters_with_every_feature_share_no_pulumi_name():
    keys = TRIAL | {"workers": [POOL], "ingress": [{"name": "web", "port": 80}], "efs": True}
    keys |= {"egress": "endpoints", "flow_logs": "cloudwatch", "manager_placement_group": True}
    stack = deployed(lambda: [Cluster(name, Settings(**keys), REGION) for name in ("blue", "green")])
    assert len(urns(stack)) == len(stack.resources) > 100


@pytest.mark.parametrize(
    "declare",
    sampled(
        [
            lambda mine: Cluster("blue", **TRIAL, opts=pulumi.ResourceOptions(provider=mine)),
            lambda mine: Cluster("blue", Settings(**TRIAL), REGION, pulumi.ResourceOptions(providers=[mine])),
            lambda mine: Cluster(
                "blue", Settings(**TRIAL), REGION, None, pulumi.ResourceOptions(providers={"aws": mine})
            ),
            lambda mine: Cluster(
                "blue",
                **TRIAL,
                opts=pulumi.ResourceOptions(
                    parent=pulumi.ComponentResource(
                        "a:b:C", "c", opts=pulumi.ResourceOptions(providers=[mine])
                    )
                ),
            ),
            lambda mine: run_program(pulumi.ResourceOptions(provider=mine)),
        ],
        every=5,
    ),
    ids=["keywords", "opts fourth", "opts fifth", "inherited", "run_program"],
)
def test_every_lookup_and_resource_uses_the_provider_given_to_the_cluster_component(declare):
    config = {"quorate:zones": '["use1-az1"]', "quorate:managers": "1", "quorate:survive": "none"}
    config |= {"quorate:managersSchedulable": "true", "quorate:image": "resolve:ssm:/image"}
    stack = deployed(lambda: declare(aws.Provider("mine")), config=config)
    (provider,) = stack.providers
    assert "::mine::" in provider


def test_the_unsafe_change_check_ignores_a_custom_pulumi_programs_own_exports():
    outputs = deployed(lambda: Cluster("blue", **TRIAL)).outputs | {"cluster": "eks", "efs": 1}
    with pytest.raises(pulumi.RunError, match=r"must stay 10\.20\.0\.0/16"):
        deployed(lambda: Cluster("blue", **TRIAL, vpc_cidr="10.30.0.0/16"), outputs)
    with pytest.raises(pulumi.RunError, match="green would replace blue"):
        deployed(lambda: Cluster("green", **TRIAL), outputs)


def test_removing_one_of_two_clusters_gives_a_warning(monkeypatch):
    outputs = deployed(lambda: [Cluster(name, **TRIAL) for name in ("blue", "green")]).outputs
    warnings = []
    monkeypatch.setattr(pulumi.log, "warn", warnings.append)

    deployed(lambda: Cluster("blue", **TRIAL), outputs)

    assert sum("deletes cluster green" in line for line in warnings) == 1


def test_a_stack_from_an_older_release_keeps_its_urns_in_a_custom_pulumi_program():
    before = deployed(lambda: pulumi.export("all", Cluster("blue", Settings(**TRIAL), REGION).exports))
    after = deployed(lambda: [Cluster(name, **TRIAL) for name in ("green", "blue")], before.outputs["all"])
    assert before.one("aws:ec2/vpc:Vpc", "network-vpc").urn in urns(before) < urns(after)


@pytest.mark.parametrize("namespace", ["quorate", "shop"])
def test_a_custom_pulumi_program_can_have_its_own_configuration_keys(namespace):
    config = {key.replace("quorate:", f"{namespace}:"): value for key, value in changed().items()}
    stack = deployed(
        lambda: pulumi.export("name", load_settings()[0].cluster), config=config | {"shop:domain": "a"}
    )
    assert stack.outputs == {"name": "shop-lab"}
    with pytest.raises(pulumi.RunError, match=f"{namespace}:manager = 3"):
        deployed(run_program, config=config | {f"{namespace}:manager": "3"})


@pytest.mark.parametrize(("workers", "warned"), [(100, False), (1000, True)])
def test_preflight_warns_about_managers_with_a_small_instance_type(monkeypatch, workers, warned):
    warnings = []
    monkeypatch.setattr(pulumi.log, "warn", warnings.append)
    pool = {"name": "web", "min": 0, "max": workers, "instanceTypes": ["t3.small"]}
    deployed(load_settings, config=changed(workers=[pool]))
    assert ["t3.small: should have at least 3200 MiB" in line for line in warnings] == [True] * warned


def test_a_trial_cluster_and_a_replacement_manager_fit_in_five_vcpus(monkeypatch):
    class NewAccount(Answers):
        def call(self, args):
            return {"value": 5} if "getServiceQuota" in args.token else super().call(args)

    warnings = []
    monkeypatch.setattr(pulumi.log, "warn", warnings.append)
    stack, error = run({}, program=lambda: Cluster("trial", **TRIAL, egress="single"), answers=NewAccount())
    assert (error, warnings, len(stack.of("aws:autoscaling/group:Group"))) == (None, [], 1)
