"""`cluster ingress` checks a provisioned stack, in which boto3 breaks one thing at a time."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Any

import pytest

from quorate.cli.cluster import main as cluster_command
from quorate.client import follow_request
from quorate.components.iam.ingress_policies import INGRESS_DESCRIBES
from quorate.contract.forecasts import DrainForecast
from quorate.contract.plan import read_plan
from quorate.contract.published_ports import SwarmIngress
from quorate.errors import Unknown, UsageError
from quorate.swarm.state.ingress import published_ports
from quorate.swarm.state.services import SwarmService

from ....provisioning.account import ProjectAccount, new_account
from ....provisioning.running_cluster import RunningCluster
from ....sampling import sampled

CLUSTER = "quorate-lab"
STACK = {
    "managers": 1,
    "survive": "none",
    "zones": ["use1-az1"],
    "deregistrationDelay": 0,
    "workers": [{"name": "general", "min": 2, "max": 2, "instanceTypes": ["t3.small"]}],
    "ingress": [{"name": "web", "port": 80, "target": 8080, "from": "203.0.113.0/24"}],
}
BOUND = "node.labels.quorate.ingress == in"


def service(name: str, *ports: int, protocol: str = "tcp", mode: str = "host", bound: bool = False) -> Any:
    """Returns a global service's spec."""
    published = [{"Protocol": protocol, "PublishedPort": port, "PublishMode": mode} for port in ports]
    return {
        "Name": name,
        "Mode": {"Global": {}},
        "EndpointSpec": {"Ports": published},
        "TaskTemplate": {"Placement": {"Constraints": [BOUND] if bound else []}},
    }


PROXY, HEALTH = service("proxy", 8080), service("health", 8404, 8405, bound=True)


@dataclass
class Site:
    """A stack with one listener, and the swarm state that its steward would report."""

    account: ProjectAccount
    swarm: SwarmIngress
    output: pytest.CaptureFixture[str]
    specs: list[Any] = field(default_factory=lambda: [PROXY, HEALTH])

    @property
    def target_group(self) -> str:
        return self.swarm.listeners[0].target_group

    def answer(self, *_: object) -> DrainForecast:
        ports = tuple(port for spec in self.specs for port in published_ports(SwarmService("s", 1, spec)))
        return DrainForecast.from_json(
            DrainForecast("r", ingress=replace(self.swarm, published=ports)).to_json()
        )

    def record(self, instance: str, *, passed: bool) -> None:
        for _ in range(2):
            self.account.cloud.balancers.record_check(self.target_group, instance, 8080, passed=passed)

    def gaps(self, *arguments: str) -> list[str]:
        self.output.readouterr()
        code = cluster_command.run(["ingress", "--cluster", CLUSTER, "--json", *arguments])
        printed = self.output.readouterr()
        document = json.loads(printed.out)
        gaps = [f"{gap['part']}: {gap['text'].partition('. ')[0]}" for gap in document["gaps"]]
        assert (code, document["whole"], len(printed.err.splitlines())) == (
            (1, False, 1) if gaps else (0, True, 0)
        )
        return gaps

    def security_group(self, part: str) -> str:
        named = [{"Name": "group-name", "Values": [f"{CLUSTER}-{part}"]}]
        return str(
            self.account.aws("ec2").describe_security_groups(Filters=named)["SecurityGroups"][0]["GroupId"]
        )


@pytest.fixture(scope="module")
def account(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ProjectAccount]:
    with new_account(tmp_path_factory.mktemp("stack"), "in process") as made:
        made.cloud.balancers.timing = replace(made.cloud.balancers.timing, initial=0)
        made.warned("up", **STACK)
        RunningCluster(made.aws).write(2)
        yield made


@pytest.fixture
def site(
    account: ProjectAccount, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Site:
    """Provide a site without problems. A test must restore whatever it changes in AWS."""
    settings = {"ACCESS_KEY_ID": "k", "SECRET_ACCESS_KEY": "s", "REGION": "us-east-1"}
    for name, value in (settings | {"ENDPOINT_URL": account.cloud.endpoint}).items():
        monkeypatch.setenv(f"AWS_{name}", value)
    item = account.aws("dynamodb").get_item(TableName=CLUSTER, Key={"id": {"S": "plan"}})["Item"]
    listeners = read_plan(item["document"]["S"]).listeners
    workers = tuple(
        sorted(instance.id for instance in account.cloud.instances() if instance.group in listeners[0].groups)
    )
    made = Site(account, SwarmIngress(listeners, labelled={"web": workers}, backends=()), capsys)
    for instance in workers:
        made.record(instance, passed=True)
    monkeypatch.setattr(follow_request, "forecast", made.answer)
    return made


def test_the_ingress_command_lists_healthy_listeners_with_their_service_and_targets(site: Site) -> None:
    (balancer,) = site.account.aws("elbv2").describe_load_balancers()["LoadBalancers"]
    name = balancer["AvailabilityZones"][0]["ZoneName"]
    (zone,) = site.account.aws("ec2").describe_availability_zones(ZoneNames=[name])["AvailabilityZones"]
    before = site.account.writes()
    assert cluster_command.run(["ingress", "--cluster", CLUSTER]) == 0
    assert site.output.readouterr().out.splitlines() == [
        f"web: {balancer['DNSName']}:80/tcp from 203.0.113.0/24",
        "  node port 8080: proxy (host mode)",
        "  health check on port 8404 /health: the health service",
        f"  targets in {zone['ZoneId']}: 2 healthy",
        "",
        "No problems found.",
    ]
    assert site.account.writes() == before


@pytest.mark.parametrize(("name", "warns"), [("quorate-ingress_proxy", False), ("traefik_proxy", True)])
def test_http2_to_another_proxy_is_a_warning(site: Site, name: str, warns: bool) -> None:
    site.swarm = replace(site.swarm, listeners=(replace(site.swarm.listeners[0], http2=True),))
    site.specs = [service(name, 8080), HEALTH]

    assert cluster_command.run(["ingress", "--cluster", CLUSTER]) == 0

    output = site.output.readouterr().out
    assert "with HTTP/2" in output
    assert (f"warning: {name} is not Quorate's proxy" in output) == warns


@pytest.mark.parametrize(
    ("specs", "gaps"),
    sampled(
        [
            ([HEALTH], ["service: no service publishes 8080/tcp"]),
            ([PROXY], ["service: no service publishes the health port 8404/tcp"]),
            (
                [PROXY, HEALTH, service("db", 3306)],
                ["listener: it publishes 3306/tcp, but no listener forwards to that port"],
            ),
            (
                [service("proxy", 8080, protocol="udp"), HEALTH],
                [
                    "service: no service publishes 8080/tcp; proxy has 8080/udp",
                    "listener: it publishes 8080/udp, but no listener forwards to that port",
                ],
            ),
            (
                [service("proxy", 8080, bound=True), HEALTH],
                [
                    "service: proxy has the constraint node.labels.quorate.ingress==in, so a drain would "
                    "stop it while it still receives connections"
                ],
            ),
            *(
                (
                    [PROXY, health],
                    ["service: health would keep passing health checks on a drained node"],
                )
                for health in (service("health", 8404), service("health", 8404, mode="ingress", bound=True))
            ),
            ([service("proxy", 8080, mode="ingress"), HEALTH], []),
        ],
        every=4,
    ),
)
def test_the_ingress_command_reports_missing_or_misconfigured_swarm_services(
    site: Site, specs: list[Any], gaps: list[str]
) -> None:
    site.specs = specs
    assert site.gaps() == gaps


def test_the_ingress_command_can_ignore_ports_and_reports_a_service_without_tasks(site: Site) -> None:
    site.specs.append(service("db", 3306))
    site.swarm = replace(site.swarm, without_tasks=("proxy",))
    assert site.gaps("--ignore", "3306") == ["service: proxy publishes 8080/tcp but has no running tasks"]
    with pytest.raises(UsageError, match="'70000': expected a port from 1 to 65535"):
        site.gaps("--ignore", "70000")


@pytest.mark.parametrize(
    ("group", "direction", "port", "gap"),
    sampled(
        [
            ("ingress", "ingress", 80, "no rule lets 203.0.113.0/24 reach 80/tcp of the load balancer"),
            ("ingress", "egress", 8080, "no rule lets the load balancer send to 8080/tcp of the nodes"),
            ("ingress", "egress", 8404, "no rule lets the load balancer send to 8404/tcp of the nodes"),
            ("nodes", "ingress", 8080, "no rule lets the nodes accept 8080/tcp from the load balancer"),
            ("nodes", "ingress", 8404, "no rule lets the nodes accept 8404/tcp from the load balancer"),
        ],
        every=5,
    ),
)
def test_the_ingress_command_reports_a_revoked_security_group_rule(
    site: Site, group: str, direction: str, port: int, gap: str
) -> None:
    ec2, group_id = site.account.aws("ec2"), site.security_group(group)
    (found,) = ec2.describe_security_groups(GroupIds=[group_id])["SecurityGroups"]
    listed = found["IpPermissions" if direction == "ingress" else "IpPermissionsEgress"]
    rule = {
        "GroupId": group_id,
        "IpPermissions": [permission for permission in listed if permission.get("FromPort") == port],
    }
    getattr(ec2, f"revoke_security_group_{direction}")(**rule)
    try:
        assert site.gaps() == [f"rule: {gap}"]
    finally:
        getattr(ec2, f"authorize_security_group_{direction}")(**rule)


@pytest.mark.parametrize(
    ("group", "gap"),
    [
        ("ingress", "lets 0.0.0.0/0 reach 8000-8100/tcp, which matches no listener"),
        ("nodes", "lets 0.0.0.0/0 reach 8080/tcp of the nodes directly"),
    ],
)
def test_the_ingress_command_reports_an_extra_security_group_rule(site: Site, group: str, gap: str) -> None:
    ec2, group_id = site.account.aws("ec2"), site.security_group(group)
    opened = {"IpProtocol": "tcp", "FromPort": 8000, "ToPort": 8100, "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}
    ec2.authorize_security_group_ingress(GroupId=group_id, IpPermissions=[opened])
    try:
        assert site.gaps() == [f"rule: {group_id} {gap}"]
    finally:
        ec2.revoke_security_group_ingress(GroupId=group_id, IpPermissions=[opened])


def test_the_ingress_command_reports_a_listener_on_the_wrong_port(site: Site) -> None:
    elb = site.account.aws("elbv2")
    (balancer,) = elb.describe_load_balancers()["LoadBalancers"]
    (listener,) = elb.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]
    elb.modify_listener(ListenerArn=listener["ListenerArn"], Port=81)
    try:
        assert site.gaps() == [
            "listener: the load balancer does not listen on 80/tcp",
            "listener: it listens on 81/tcp, which the stack does not define",
        ]
    finally:
        elb.modify_listener(ListenerArn=listener["ListenerArn"], Port=80)


def test_the_ingress_command_reports_a_missing_load_balancer_and_target_group(site: Site) -> None:
    missing = replace(site.swarm.listeners[0], balancer="gone", target_group=f"{site.target_group[:-4]}ffff")
    site.swarm = replace(site.swarm, listeners=(missing,))
    assert site.gaps() == [
        "listener: the load balancer gone does not exist",
        "target: its target group does not exist",
    ]


def test_the_ingress_command_reports_unhealthy_and_unregistered_targets(site: Site) -> None:
    first, second = site.swarm.labelled["web"]
    site.record(first, passed=False)
    (gap,) = site.gaps()
    assert gap.startswith(f"target: {first} is unhealthy (Health checks failed")
    site.specs = [PROXY, {**HEALTH, "Mode": {"Replicated": {"Replicas": 1}}}]
    assert site.gaps() == [], "a node without a task is meant to fail the check"
    site.record(second, passed=False)
    site.swarm = replace(site.swarm, labelled={"web": (first, second, "i-0123")})
    assert site.gaps() == [
        "target: not registered, though labelled quorate.ingress: i-0123",
        "target: no target is healthy",
    ]


def test_the_operator_iam_policy_is_sufficient_for_the_ingress_command(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    iam = site.account.aws("iam")
    allowed = [*INGRESS_DESCRIBES, "ec2:DescribeInstances", "dynamodb:GetItem"]
    policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": allowed, "Resource": "*"}]}
    iam.create_user(UserName="operator")
    key = iam.create_access_key(UserName="operator")["AccessKey"]
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", key["AccessKeyId"])
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", key["SecretAccessKey"])
    with pytest.raises(Unknown, match="AccessDenied"):
        site.gaps()
    iam.put_user_policy(UserName="operator", PolicyName="quorate", PolicyDocument=json.dumps(policy))
    assert site.gaps() == []


def test_without_a_load_balancer_the_ingress_command_only_lists_published_ports(site: Site) -> None:
    site.swarm, site.specs = SwarmIngress(), [PROXY]
    before = site.account.cloud.calls()
    assert site.gaps() == ["listener: it publishes 8080/tcp, but no listener forwards to that port"]
    called = {action for (_, action), _ in site.account.cloud.calls().items() - before.items()}
    assert called == {"dynamodb:GetItem"}


def test_the_ingress_command_reports_unknown_on_an_aws_error_or_with_an_old_steward(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    site.account.deny("*:DescribeTargetHealth")
    try:
        with pytest.raises(Unknown, match="elbv2 DescribeTargetHealth: AWS returned AccessDenied"):
            site.gaps()
    finally:
        site.account.cloud.faults.clear()
    monkeypatch.setattr(
        follow_request, "forecast", lambda *_: DrainForecast("r", "Update the node images first")
    )
    with pytest.raises(Unknown, match="Update the node images first"):
        site.gaps()
