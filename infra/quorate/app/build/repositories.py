"""The ECR repositories of a stack, which are named CLUSTER/STACK/SERVICE."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Sequence
from contextlib import suppress
from http.client import HTTPException
from typing import Any
from urllib.request import urlopen

from quorate.app.draft import Draft
from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.aws.tagging import Warn, create_repository, no_warning, stack_tags
from quorate.client.https import https_context
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.repositories import repository_path
from quorate.errors import Unknown
from quorate.swarm.state.registry_login import RegistryLogin, read_login
from quorate.swarm.state.services import Raw

_MAX_BATCH = 100


class Repositories:
    """A stack's repositories, accessed with the user's credentials.

    Methods raise Unknown. If the cluster does not set `ecr`, `registry` is empty.
    """

    def __init__(self, draft: Draft) -> None:
        plan = draft.plan
        self.registry = plan.ecr_registry if plan else ""
        self._table = draft.table
        self._cluster = draft.table.cluster
        self._stack = draft.application.stack
        self._configs = draft.image_configs
        self._ecr: Any = draft.table.session.client("ecr", config=CALLS)

    def login(self) -> RegistryLogin:
        with translate_aws_errors("ecr GetAuthorizationToken"):
            return read_login(self.registry, self._ecr.get_authorization_token(), time.time())

    def ensure(self, service: str, warn: Warn = no_warning) -> str:
        """Create a service's repository if it is missing, and return its address."""
        name = repository_path(self._cluster, self._stack, service)
        identity = {TAG_CLUSTER: self._cluster, f"{TAG_PREFIX}stack": self._stack}
        with translate_aws_errors(f"ECR repository {name}"):
            try:
                self._ecr.describe_repositories(repositoryNames=[name])
            except self._ecr.exceptions.RepositoryNotFoundException:
                create_repository(self._ecr, name, identity, stack_tags(self._table), warn)
        return f"{self.registry}/{name}"

    def names(self) -> list[str]:
        """Return the stack's repositories, including those of removed services."""
        prefix = f"{repository_path(self._cluster, self._stack)}/"
        with translate_aws_errors("ecr DescribeRepositories"):
            repositories = all_pages(self._ecr, checked=True).describe_repositories()["repositories"]
        return [raw["repositoryName"] for raw in repositories if raw["repositoryName"].startswith(prefix)]

    def tags(self, name: str) -> dict[str, str]:
        """Return the digest of each tag."""
        with translate_aws_errors(f"ecr ListImages in {name}"):
            images = all_pages(self._ecr, checked=True).list_images(repositoryName=name)["imageIds"]
            return {image["imageTag"]: image["imageDigest"] for image in images if "imageTag" in image}

    def resolve(self, address: str, tag: str) -> str:
        """Return a pushed image by digest. Docker's default builder can report the image's ID instead."""
        _, _, name = address.partition("/")
        with translate_aws_errors(f"ecr BatchGetImage in {name}"):
            response = self._ecr.batch_get_image(repositoryName=name, imageIds=[{"imageTag": tag}])
            if images := response["images"]:
                digest = images[0]["imageId"]["imageDigest"]
                return f"{address}@{digest}"
        raise Unknown(f"the build has finished, but ECR does not have {name}:{tag}. Deploy again")

    def add_tag(self, name: str, digest: str, tag: str) -> None:
        with translate_aws_errors(f"ecr PutImage in {name}"):
            response = self._ecr.batch_get_image(repositoryName=name, imageIds=[{"imageDigest": digest}])
            images = response["images"]
            if not images:
                raise Unknown(f"ECR did not return {name}@{digest}")
            manifest = images[0]["imageManifest"]
            self._ecr.put_image(repositoryName=name, imageManifest=manifest, imageDigest=digest, imageTag=tag)

    def delete_tags(self, name: str, tags: Sequence[str]) -> None:
        """ECR deletes an image together with its last tag."""
        with translate_aws_errors(f"ecr BatchDeleteImage in {name}"):
            for start in range(0, len(tags), _MAX_BATCH):
                ids = [{"imageTag": tag} for tag in tags[start : start + _MAX_BATCH]]
                self._ecr.batch_delete_image(repositoryName=name, imageIds=ids)

    def configuration(self, image: str) -> Raw | None:
        """Return the OCI configuration of REPOSITORY@DIGEST, or None if this registry has no such image."""
        # REGISTRY/NAME[:TAG]@DIGEST, of which the groups are NAME and DIGEST.
        if not (match := re.fullmatch(rf"{re.escape(self.registry)}/([^:@]+)[^@]*@(.+)", image)):
            return None
        name, digest = match.groups()
        try:
            with (
                translate_aws_errors(f"image {image}"),
                suppress(self._ecr.exceptions.RepositoryNotFoundException),
            ):
                response = self._ecr.batch_get_image(repositoryName=name, imageIds=[{"imageDigest": digest}])
                for entry in response["images"]:
                    if blob := json.loads(entry["imageManifest"]).get("config"):
                        return dict(json.loads(self._download(name, blob["digest"])))
        except (OSError, HTTPException, ValueError) as error:
            raise Unknown(f"cannot download the configuration of {image}: {error}. Deploy again") from error
        return None

    def _download(self, name: str, digest: str) -> bytes:
        if digest not in self._configs:
            url = self._ecr.get_download_url_for_layer(repositoryName=name, layerDigest=digest)["downloadUrl"]
            context = https_context() if url.startswith("https:") else None
            with urlopen(url, timeout=30, context=context) as content:  # noqa: S310 - from AWS
                self._configs[digest] = content.read()
        return self._configs[digest]
