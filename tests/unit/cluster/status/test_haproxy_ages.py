"""`status` warns about an old copy of HAProxy. The tests of `cluster renew` run the remedy."""

import json
import time

import boto3
from botocore.exceptions import ClientError

from quorate.client.request_table import RequestTable
from quorate.cluster.status import haproxy_ages
from quorate.contract.items import REPORT_ITEM
from quorate.contract.reports import Report, ReportedServices

from ..moto_commands import CLUSTER, REGION, _aws, cluster

__all__ = ["_aws"]


def report_copies(**ages_in_days):
    """Report a service for each keyword, which runs a copy of that age."""
    ecr, repository = boto3.client("ecr", REGION), f"{CLUSTER}/quorate-ingress/haproxy"
    ecr.create_repository(repositoryName=repository)
    digests = {}
    for name, days in ages_in_days.items():
        tag = time.strftime("3.0-%Y-%m-%dT%H%M%SZ", time.gmtime(time.time() - days * 86400))
        index = {"mediaType": "application/vnd.oci.image.index.v1+json", "manifests": [], "name": name}
        stored = ecr.put_image(repositoryName=repository, imageManifest=json.dumps(index), imageTag=tag)
        digests[name] = stored["image"]["imageId"]["imageDigest"]
    report = Report(time.time(), "swarm", "a1", 1, 1, "none", services=ReportedServices(haproxy=digests))
    RequestTable(CLUSTER, REGION).write(REPORT_ITEM, document=report.to_json())


def test_status_names_only_the_service_with_an_old_copy(capsys):
    report_copies(blog_db=44, shop_db=46)

    assert cluster("status", "--json") == 0

    warnings = json.loads(capsys.readouterr().out)["warnings"]
    (message,) = (warning["message"] for warning in warnings if warning["code"] == "old-haproxy")
    assert "shop_db" in message and "blog_db" not in message


def test_status_says_so_if_it_cannot_read_the_copies(capsys, monkeypatch):
    def deny(*_):
        raise ClientError({"Error": {"Code": "AccessDeniedException"}}, "ListImages")

    report_copies(shop_db=46)
    monkeypatch.setattr(haproxy_ages, "read_copies", deny)

    assert cluster("status") == 0
    assert "cannot read the age of HAProxy's image" in " ".join(capsys.readouterr().out.split())
