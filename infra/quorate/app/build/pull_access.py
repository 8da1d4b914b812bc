"""The registry access of a release, which also knows the images that `quorate deploy` builds."""

from __future__ import annotations

from functools import cached_property

from quorate.app.build.plan import UNBUILT_TAG
from quorate.contract.repositories import repository_path
from quorate.deploy.read.ecr_access import EcrAccess


class PullAccess(EcrAccess):
    """The ECR token of a release's tasks."""

    def is_built(self, image: str) -> bool:
        prefix = f"{self._registry}/{repository_path(self.table.cluster)}/"
        return image.endswith(UNBUILT_TAG) or (image.startswith(prefix) and "@" in image)

    @cached_property
    def _registry(self) -> str:
        """A release fails if it cannot read the plan, because it would not recognize its own images."""
        plan = self.table.plan()
        return plan.ecr_registry if plan else ""
