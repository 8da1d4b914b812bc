"""The weekly renewal of HAProxy on one node. tests/lab/site_recovery also renews the proxies of three."""

import json
from dataclasses import replace

import boto3
import pytest
from botocore.exceptions import ClientError

from quorate.app.routes.ingress import Ingress
from quorate.app.routes.ingress_specs import PROXY, ROUTER
from quorate.app.routes.publishing import installed_service
from quorate.cli.app.common import open_leader
from quorate.client.request_table import RequestTable
from quorate.contract.repositories import haproxy_repository, is_haproxy_copy
from quorate_lab.clients import REGION
from quorate_lab.hosts.example_images import example_rootfs

from ..cluster.operator_user import CLUSTER
from ..waiting import eventually
from .shared_host import release, server
from .weekly_patch import patch_role_keys, publish_haproxy, renew_as_the_workflow, running_images

HOST = "renewal.example.com"
REPOSITORY = haproxy_repository(CLUSTER)
STATUS = ("cluster", "status", "--json", "--cluster", CLUSTER)


def set_router_image(image):
    with open_leader(table := RequestTable(CLUSTER, REGION)) as leader:
        ingress = Ingress(leader, print)
        installed = installed_service(ingress, ingress.state(), table.plan(), ROUTER)
        ingress.apply([replace(installed, image=image)])
    return installed.image


def backdate_copy(ecr):
    """Replace the copy's tag with one of an older version and month."""
    images = ecr.list_images(repositoryName=REPOSITORY)["imageIds"]
    tags = [{"imageTag": image["imageTag"]} for image in images if image["imageTag"].endswith("Z")]
    (image,) = ecr.batch_get_image(repositoryName=REPOSITORY, imageIds=tags)["images"]
    ecr.put_image(repositoryName=REPOSITORY, imageManifest=image["imageManifest"], imageTag="3.0-2026-01")
    ecr.batch_delete_image(repositoryName=REPOSITORY, imageIds=tags)


def is_warned(shop):
    warnings = json.loads(shop.quorate(*STATUS).stdout)["warnings"]
    return any(warning["code"] == "old-haproxy" for warning in warnings)


@pytest.fixture
def shop(developer, monkeypatch):
    """A site whose router runs Docker Hub's image. The lab's own image is restored for the other tests."""
    for name, value in developer.lab.environment().items():
        monkeypatch.setenv(name, value)
    publish_haproxy(developer.lab, example_rootfs("web"))
    release(developer, {"web": server("1", HOST)})
    original = set_router_image("haproxy:3.0")
    yield developer
    set_router_image(original)
    developer.lab.aws.client("ecr").delete_repository(repositoryName=REPOSITORY, force=True)


def test_the_patch_role_renews_the_router_and_can_push_no_other_image(shop):
    proxies = running_images(shop, PROXY)

    with shop.steady_requests(f"https://{HOST}/") as pages:
        lines = renew_as_the_workflow(shop)

    assert lines[0] == f"{ROUTER} is renewed" and lines[1].startswith(f"{PROXY} is skipped")
    assert (pages.tally().failures, set(pages.tally().answers)) == ((), {"1"})
    assert [is_haproxy_copy(image) for image in running_images(shop, ROUTER)] == [True, True]
    assert running_images(shop, PROXY) == proxies

    backdate_copy(shop.lab.aws.client("ecr"))
    eventually(lambda: is_warned(shop), pause=1)
    assert renew_as_the_workflow(shop)[0] == f"{ROUTER} is current"
    assert not is_warned(shop)

    keys = {name.lower(): value for name, value in patch_role_keys(shop.lab).items()}
    ecr = boto3.client("ecr", REGION, **keys)
    for other in (f"{CLUSTER}/{shop.stack}/web", f"{REPOSITORY}2", "other/quorate-ingress/haproxy"):
        with pytest.raises(ClientError) as denial:
            ecr.put_image(repositoryName=other, imageManifest="{}", imageTag="latest")
        assert denial.value.response["Error"]["Code"] == "AccessDeniedException"
