"""The lab's instance metadata service, through plain HTTP and through botocore's client."""

from __future__ import annotations

import http.client
import json
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime

import pytest
from botocore.utils import InstanceMetadataFetcher

from quorate_lab.cloud import Credentials, InstanceView, MetadataOptions
from quorate_lab.cloud.faults import Fault, Faults
from quorate_lab.cloud.metadata_service import MetadataService

from .conftest import Aws, ManualClock

VIEW = InstanceView(
    id="i-0123456789abcdef0",
    launch_index=1,
    state="running",
    image_id="ami-1",
    instance_type="t3.small",
    lifecycle="on-demand",
    launch_time=datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC),
    region="us-east-1",
    account="123456789012",
    zone_name="us-east-1b",
    zone_id="use1-az1",
    vpc_id="vpc-1",
    vpc_cidrs=("10.20.0.0/16", "100.64.0.0/16"),
    subnet_id="subnet-1",
    subnet_cidr="10.20.1.0/24",
    private_ip="10.20.1.5",
    mac="02:00:00:00:00:05",
    security_groups=("sg-1",),
    user_data='{"schema": 1}',
    profile_arn="arn:aws:iam::123456789012:instance-profile/manager",
    role_name="manager",
    metadata=MetadataOptions(tokens="required"),
    group="g",
    lifecycle_state="Pending:Wait",
    health="Healthy",
    tags={"quorate:slot": "manager-use1-az1-1"},
)
CREDENTIALS = Credentials(
    "ASIAKEY",
    "secret",
    "token",
    datetime(2099, 1, 1, tzinfo=UTC),
    datetime(2026, 1, 1, tzinfo=UTC),
    "manager",
)


@dataclass
class Source:
    view: InstanceView | None = VIEW
    held: Credentials | None = CREDENTIALS

    def instance(self, instance_id: str) -> InstanceView | None:
        return self.view if self.view is not None and self.view.id == instance_id else None

    def ssh_keys(self, instance_id: str, user: str) -> str | None:
        return None

    def credentials(self, instance_id: str) -> Credentials | None:
        return self.held


@dataclass
class Imds:
    port: int
    source: Source
    clock: ManualClock
    faults: Faults
    caller: str = "127.0.0.1"

    def request(self, method: str, path: str, **headers: str) -> tuple[int, str]:
        connection = http.client.HTTPConnection(
            "127.0.0.1", self.port, timeout=20, source_address=(self.caller, 0)
        )
        names = {
            "ttl": "X-aws-ec2-metadata-token-ttl-seconds",
            "token": "X-aws-ec2-metadata-token",
            "forwarded": "X-Forwarded-For",
        }
        try:
            connection.request(method, path, headers={names[k]: v for k, v in headers.items()})
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def token(self, ttl: int = 60) -> str:
        status, token = self.request("PUT", "/latest/api/token", ttl=str(ttl))
        assert status == 200
        return token

    def get(self, path: str) -> tuple[int, str]:
        return self.request("GET", path, token=self.token())


@contextmanager
def _service(source: Source) -> Iterator[Imds]:
    listener = socket.socket()
    listener.bind(("0.0.0.0", 0))
    clock = ManualClock()
    faults = Faults()
    service = MetadataService(listener, source, VIEW.id, clock, faults)
    port = listener.getsockname()[1]
    listener.close()
    service.start()
    try:
        yield Imds(port, source, clock, faults)
    finally:
        service.close()


@pytest.fixture
def imds() -> Iterator[Imds]:
    with _service(Source()) as running:
        yield running


@pytest.mark.parametrize(
    ("path", "content"),
    [
        ("/latest/user-data", '{"schema": 1}'),
        ("/latest/meta-data/instance-id", VIEW.id),
        ("/latest/meta-data/local-ipv4", "10.20.1.5"),
        ("/latest/meta-data/mac", "02:00:00:00:00:05"),
        ("/latest/meta-data/local-hostname", "ip-10-20-1-5.ec2.internal"),
        ("/latest/meta-data/placement/availability-zone", "us-east-1b"),
        ("/latest/meta-data/placement/availability-zone-id", "use1-az1"),
        ("/latest/meta-data/placement/region", "us-east-1"),
        ("/latest/meta-data/placement/", "availability-zone\navailability-zone-id\nregion"),
        ("/latest/meta-data/iam/security-credentials/", "manager"),
        ("/latest/meta-data/iam/", "info\nsecurity-credentials/"),
        ("/latest/meta-data/autoscaling/target-lifecycle-state", "InService"),
        ("/latest/meta-data/network/interfaces/macs/02:00:00:00:00:05/subnet-id", "subnet-1"),
        ("/latest/meta-data/network/interfaces/macs/02:00:00:00:00:05/vpc-id", "vpc-1"),
        (
            "/latest/meta-data/network/interfaces/macs/02:00:00:00:00:05/vpc-ipv4-cidr-blocks",
            "10.20.0.0/16\n100.64.0.0/16",
        ),
        ("/2021-07-15/meta-data/instance-type", "t3.small"),
    ],
)
def test_instance_metadata_paths_return_the_documented_content(imds: Imds, path: str, content: str) -> None:
    assert imds.get(path) == (200, content)


def test_the_instance_identity_document_names_account_region_and_zone(imds: Imds) -> None:
    document = json.loads(imds.get("/latest/dynamic/instance-identity/document")[1])
    assert document["accountId"] == "123456789012"
    assert (document["region"], document["availabilityZone"]) == ("us-east-1", "us-east-1b")
    assert (document["instanceId"], document["privateIp"]) == (VIEW.id, "10.20.1.5")
    assert document["pendingTime"] == "2026-01-02T03:04:05Z"


@pytest.mark.parametrize(
    "path",
    [
        "/latest/meta-data/nothing",
        "/latest/meta-data/iam/security-credentials/other",
        "/latest/meta-data/tags/instance/quorate:slot",
        "/",
        "/1999-01-01/meta-data/instance-id",
        "/latest/meta-data/spot/instance-action",
    ],
)
def test_an_unknown_metadata_path_is_not_found(imds: Imds, path: str) -> None:
    assert imds.get(path)[0] == 404


def test_imdsv1_requests_are_rejected(imds: Imds) -> None:
    assert imds.request("GET", "/latest/meta-data/instance-id")[0] == 401
    assert imds.request("GET", "/latest/meta-data/instance-id", token="made-up")[0] == 401


def test_an_imdsv2_token_expires_after_its_ttl(imds: Imds) -> None:
    token = imds.token(ttl=10)
    imds.clock.now += 9
    assert imds.request("GET", "/latest/user-data", token=token)[0] == 200
    imds.clock.now += 1
    assert imds.request("GET", "/latest/user-data", token=token)[0] == 401


@pytest.mark.parametrize("ttl", ["0", "21601", "-1", "soon", ""])
def test_an_imdsv2_token_with_an_invalid_ttl_is_refused(imds: Imds, ttl: str) -> None:
    assert imds.request("PUT", "/latest/api/token", ttl=ttl)[0] == 400


def test_an_imdsv2_token_is_refused_without_a_ttl_or_through_a_proxy(imds: Imds) -> None:
    assert imds.request("PUT", "/latest/api/token")[0] == 400
    assert imds.request("PUT", "/latest/api/token", ttl="60", forwarded="10.0.0.1")[0] == 403
    assert imds.request("PUT", "/latest/meta-data", ttl="60")[0] == 404


def test_a_container_gets_no_imdsv2_token_with_a_hop_limit_of_one(imds: Imds) -> None:
    container = replace(imds, caller="127.0.0.2")
    with pytest.raises(http.client.RemoteDisconnected):
        container.request("PUT", "/latest/api/token", ttl="60")
    imds.source.view = replace(VIEW, metadata=MetadataOptions(hop_limit=2))
    assert container.get("/latest/meta-data/instance-id") == (200, VIEW.id)


def test_a_disabled_metadata_service_rejects_token_requests(imds: Imds) -> None:
    imds.source.view = replace(VIEW, metadata=MetadataOptions(enabled=False))
    assert imds.request("PUT", "/latest/api/token", ttl="60")[0] == 403


def test_instance_tags_are_in_the_metadata_if_the_template_enables_them(imds: Imds) -> None:
    imds.source.view = replace(VIEW, metadata=MetadataOptions(tags=True))
    assert imds.get("/latest/meta-data/tags/instance/quorate:slot") == (200, "manager-use1-az1-1")
    assert imds.get("/latest/meta-data/tags/instance/") == (200, "quorate:slot")


def test_the_target_lifecycle_state_in_instance_metadata_follows_auto_scaling(imds: Imds) -> None:
    for state, target in (("InService", "InService"), ("Terminating:Wait", "Terminated")):
        imds.source.view = replace(VIEW, lifecycle_state=state)
        assert imds.get("/latest/meta-data/autoscaling/target-lifecycle-state") == (200, target)
    for absent in ({"lifecycle_state": "Pending"}, {"lifecycle_state": None, "group": None}):
        imds.source.view = replace(VIEW, **absent)
        assert imds.get("/latest/meta-data/autoscaling/target-lifecycle-state")[0] == 404


def test_a_spot_interruption_notice_appears_in_the_metadata(imds: Imds) -> None:
    imds.source.view = replace(VIEW, lifecycle="spot")
    assert imds.get("/latest/meta-data/spot/instance-action")[0] == 404
    imds.source.view = replace(VIEW, lifecycle="spot", termination_time="2026-01-02T03:06:05Z")
    status, notice = imds.get("/latest/meta-data/spot/instance-action")
    assert (status, json.loads(notice)) == (200, {"action": "terminate", "time": "2026-01-02T03:06:05Z"})
    assert imds.get("/latest/meta-data/spot/termination-time") == (200, "2026-01-02T03:06:05Z")


def test_metadata_has_no_role_or_user_data_path_if_the_instance_has_none(imds: Imds) -> None:
    imds.source.view = replace(VIEW, role_name=None, profile_arn=None, user_data="")
    assert imds.get("/latest/meta-data/iam/security-credentials/")[0] == 404
    assert imds.get("/latest/user-data")[0] == 404


def test_botocore_fetches_role_credentials_from_the_metadata_service(imds: Imds) -> None:
    fetcher = InstanceMetadataFetcher(base_url=f"http://127.0.0.1:{imds.port}/")
    found = fetcher.retrieve_iam_role_credentials()
    assert found["role_name"] == "manager"
    assert (found["access_key"], found["secret_key"], found["token"]) == ("ASIAKEY", "secret", "token")


def test_the_metadata_service_supports_persistent_connections(imds: Imds) -> None:
    token = imds.token()
    connection = http.client.HTTPConnection("127.0.0.1", imds.port, timeout=20)
    for _ in range(3):
        connection.request("GET", "/latest/meta-data/mac", headers={"X-aws-ec2-metadata-token": token})
        assert connection.getresponse().read() == b"02:00:00:00:00:05"
    connection.close()


@pytest.mark.parametrize("status", [401, 404, 500, 503])
def test_an_injected_metadata_fault_fails_its_path_the_given_number_of_times(imds: Imds, status: int) -> None:
    token = imds.token()
    imds.faults.add(Fault("error", action="metadata:GET */user-data", status=status, times=2))
    seen = [imds.request("GET", "/latest/user-data", token=token)[0] for _ in range(3)]
    assert seen == [status, status, 200]


def test_an_injected_metadata_fault_applies_only_to_the_instances_that_it_names(imds: Imds) -> None:
    imds.faults.add(Fault("error", action="metadata:*", principal="*/i-another"))
    imds.faults.add(Fault("error"))
    assert imds.get("/latest/user-data")[0] == 200
    imds.faults.add(Fault("error", action="metadata:*", principal=f"*/{VIEW.id}", status=503))
    assert imds.request("PUT", "/latest/api/token", ttl="60")[0] == 503


def test_an_injected_fault_closes_a_metadata_connection_without_a_response(imds: Imds) -> None:
    imds.faults.add(Fault("cut", action="metadata:*"))
    with pytest.raises((http.client.HTTPException, OSError)):
        imds.token()


def test_a_stopped_metadata_service_refuses_connections() -> None:
    with _service(Source()) as running:
        assert running.token()
        port = running.port
    with pytest.raises(ConnectionError):
        socket.create_connection(("127.0.0.1", port), timeout=30)


def test_credentials_from_the_metadata_service_are_accepted_by_the_simulated_aws(aws: Aws) -> None:
    # given an instance of a group with a role, and its metadata service
    aws.group(template=aws.template(IamInstanceProfile={"Arn": aws.role("manager")}))
    (instance,) = aws.wait_for_states(["InService"])
    listener = socket.socket()
    listener.bind(("127.0.0.1", 0))
    service = MetadataService(listener, aws.cloud, instance)
    service.start()
    try:
        # when botocore takes credentials from it
        fetcher = InstanceMetadataFetcher(base_url=f"http://127.0.0.1:{listener.getsockname()[1]}/")
        found = fetcher.retrieve_iam_role_credentials()
        # then AWS identifies the caller by them
        node = replace(
            aws,
            access_key=found["access_key"],
            secret_key=found["secret_key"],
            token=found["token"],
            _clients={},
        )
        assert node.client("sts").get_caller_identity()["Arn"].endswith(f"assumed-role/manager/{instance}")
    finally:
        service.close()
        listener.close()
