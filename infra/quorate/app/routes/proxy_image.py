"""Choose the HAProxy image, and keep a copy in the cluster's ECR, so that no new node needs Docker Hub."""

from __future__ import annotations

import hashlib
import json
import os
import time
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from quorate.app.routes.ingress_specs import INGRESS_STACK
from quorate.app.routes.lab_helper import lab_helper
from quorate.client.access.leader_calls import CALL_SECONDS, LeaderCalls
from quorate.client.aws.errors import needs_policy, translate_aws_errors
from quorate.client.aws.session import CALLS, new_session
from quorate.client.aws.tagging import create_repository, stack_tags
from quorate.client.programs import output_of
from quorate.client.request_table import RequestTable
from quorate.cluster.status.haproxy_ages import read_copies
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.contract.plan import Plan
from quorate.contract.repositories import HAPROXY, haproxy_repository, is_default_haproxy
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.docker.image_copy import ImageCopier
from quorate.swarm.state.registry_login import read_login

_VERSION = HAPROXY.partition(":")[2]
_VARIABLE = "QUORATE_INGRESS_IMAGE"
_ARCHITECTURES = ("amd64", "arm64")
_MANIFEST = "application/vnd.docker.distribution.manifest.v2+json"
_MANIFEST_LIST = "application/vnd.docker.distribution.manifest.list.v2+json"


@dataclass(frozen=True)
class ProxyImage:
    """The HAProxy image that a service should run.

    `login` is the `X-Registry-Auth` header for a service that uses the image, or empty.
    """

    name: str
    login: str = field(default="", repr=False)


def source_image(present: str) -> str:
    """Return the image that `proxy_image` starts from, without copying it."""
    return _chosen(present) or present or HAPROXY


def _chosen(present: str) -> str:
    if chosen := os.environ.get(_VARIABLE):
        return chosen
    if lab_helper() and not present:
        return output_of([*lab_helper(), "proxy-image"])
    return ""


def proxy_image(
    leader: LeaderCalls,
    plan: Plan,
    say: Callable[[str, str], None],
    present: str = "",
    *,
    refresh: bool = False,
) -> ProxyImage:
    """Return the image for a service that runs `present`, or for a new one.

    A running service keeps its image unless `refresh` is set. That takes HAProxy's fixes once a month, and
    leaves an image that the user chose alone. If the copy fails, the result is the image that worked so far.
    """
    chosen = _chosen(present)
    name = chosen or present or HAPROXY
    is_due = refresh or not present
    must_copy = is_due and is_default_haproxy(name) and not chosen
    needs_login = must_copy or name.startswith(f"{plan.ecr_registry}/")
    if not plan.ecr_registry or not needs_login:
        return ProxyImage(name)
    login = ""
    try:
        with translate_aws_errors("the proxy's image in ECR"):
            ecr, login = _log_in(plan)
            if must_copy:
                name = _this_months_copy(ecr, plan, present) or _copy(ecr, leader, plan, login, say)
    except QuorateError as error:
        say(INGRESS_STACK, f"warning: nodes keep pulling {name}: {error}. To try again, run {suggest('up')}")
    return ProxyImage(name, login if name.startswith(f"{plan.ecr_registry}/") else "")


def fresh_copy(leader: LeaderCalls, plan: Plan, report: Callable[[str, str], None]) -> ProxyImage:
    """Copy the image now. Unlike `proxy_image`, this raises an error if the copy fails."""
    try:
        with translate_aws_errors("the proxy's image in ECR"):
            ecr, login = _log_in(plan)
            return ProxyImage(_copy(ecr, leader, plan, login, report), login)
    except QuorateError as error:
        step = "The patch role needs `github.renewHaproxy: true`" if needs_policy(error) else "Try again"
        raise Failed(f"cannot copy HAProxy's image, so nothing was renewed: {error}. {step}") from error


def _log_in(plan: Plan) -> tuple[Any, str]:
    ecr = new_session(plan.region).client("ecr", config=CALLS)
    return ecr, read_login(plan.ecr_registry, ecr.get_authorization_token(), time.time()).header


def _this_months_copy(ecr: Any, plan: Plan, present: str) -> str:
    month = time.strftime(f"{_VERSION}-%Y-%m", time.gmtime())
    digests = [copy.digest for copy in read_copies(ecr, plan.cluster) if copy.tag.startswith(month)]
    digests.sort(key=present.endswith)  # Prefer the present one, which needs no restart.
    return f"{plan.ecr_registry}/{haproxy_repository(plan.cluster)}@{digests[-1]}" if digests else ""


def _copy(ecr: Any, leader: LeaderCalls, plan: Plan, login: str, report: Callable[[str, str], None]) -> str:
    """The tag is written last, so an interrupted copy starts again. The same source gives the same digest."""
    repository = haproxy_repository(plan.cluster)
    address = f"{plan.ecr_registry}/{repository}"
    tag = time.strftime(f"{_VERSION}-%Y-%m-%dT%H%M%SZ", time.gmtime())
    try:
        ecr.list_images(repositoryName=repository, maxResults=1)
    except ecr.exceptions.RepositoryNotFoundException:
        tags = stack_tags(RequestTable(plan.cluster, plan.region))
        create_repository(ecr, repository, {TAG_CLUSTER: plan.cluster}, tags, partial(report, INGRESS_STACK))
    report(INGRESS_STACK, f"copying {HAPROXY} to ECR")
    manifests = _copy_architectures(leader, f"{address}:{tag}", login)
    index = json.dumps({"schemaVersion": 2, "mediaType": _MANIFEST_LIST, "manifests": manifests})
    digest = f"sha256:{hashlib.sha256(index.encode()).hexdigest()}"
    with suppress(ecr.exceptions.ImageAlreadyExistsException):
        ecr.put_image(repositoryName=repository, imageManifest=index, imageTag=tag, imageDigest=digest)
    return f"{address}@{digest}"


def _copy_architectures(leader: LeaderCalls, target: str, login: str) -> list[dict[str, object]]:
    leader.keep_locks()
    manifests = {}
    with closing(ImageCopier(leader.docker_host, CALL_SECONDS)) as engine:
        own = engine.architecture()
        # The last pull decides what the source's tag means on this node.
        for architecture in sorted(_ARCHITECTURES, key=lambda architecture: architecture == own):
            tag = f"{target}-{architecture}"
            digest, size = engine.copy(HAPROXY, architecture, tag, login, leader.keep_locks)
            platform = {"os": "linux", "architecture": architecture}
            manifests[architecture] = {
                "mediaType": _MANIFEST,
                "digest": digest,
                "size": size,
                "platform": platform,
            }
    return [manifests[architecture] for architecture in _ARCHITECTURES]
