"""Select the clusters, the stacks and the account for which images are built and published.

The settings and the builder are slow to import, so only the methods that need them do.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING

from quorate.client.find_cluster import stack_of
from quorate.client.program_clusters import with_deployed_cluster
from quorate.errors import Explanation, Unknown, UsageError
from quorate.image.workspace import find_workspace, images_of, use_account_of
from quorate.pulumi_project import NoStackSelected, Project, Stack

if TYPE_CHECKING:
    from quorate.settings import Settings
    from quorate.settings.schema.network import ExistingNetwork

Warn = Callable[[str], None]


@dataclass(frozen=True)
class Target:
    """The selected clusters, and the project's stacks that describe them."""

    clusters: list[str]
    stacks: list[Stack]
    warn: Warn

    @property
    def roles(self) -> list[str]:
        """The roles for which the clusters need an image."""
        from quorate.image.build import ROLES

        used = {role for stack in self.stacks for role in _built_roles(stack)}
        all_known = used and len(self.stacks) == len(self.clusters)
        return [role for role in ROLES if role in used or not all_known]

    @cached_property
    def _settings(self) -> Settings | None:
        """An image for several stacks is built with the settings of the first."""
        from quorate.project.lifecycle.stack_settings import settings_of

        return settings_of(self.stacks[0], skip_encrypted=True) if self.stacks else None

    @cached_property
    def tags(self) -> dict[str, str]:
        """The tags for everything that is built or published."""
        from quorate.project.doctor.project_files import namespace_of, own_config

        tags = dict(self._settings.tags) if self._settings else {}
        for stack in self.stacks[:1]:
            if not tags and own_config(stack).get(f"{namespace_of(stack)}:tags"):
                reason = f"they are encrypted, or {stack.file.name} is invalid. Run `quorate doctor`"
                self.warn(f"warning: the stack's tags are omitted: {reason}")
        return tags

    @property
    def network(self) -> ExistingNetwork | None:
        return self._settings.network if self._settings else None

    def prefix(self, given: str | None, region: str, cluster: str = "") -> str:
        """Return `given`, or else the prefix from which a cluster, or the stack, reads its images."""
        from quorate.image.amis import ImageRegion
        from quorate.image.publish import PREFIX
        from quorate.project.lifecycle.node_images import image_parameters

        if given:
            return given
        stacks = [stack for stack in self.stacks if cluster in ("", stack.cluster)]
        names = [name for stack in stacks for name in image_parameters(stack)]
        if cluster and not stacks:
            own = f"/quorate/{cluster}/images/"
            try:
                names = [name for name in ImageRegion.of(region).parameters_in_use() if name.startswith(own)]
            except Unknown:  # A rollback must not depend on this.
                self.warn(f"warning: cannot read the launch templates; assuming {PREFIX}")
        used = {name.rpartition("/")[0] for name in names}
        return used.pop() if len(used) == 1 else PREFIX

    def require_regions(self, regions: Collection[str]) -> None:
        """Raise UsageError if a cluster cannot use images that exist only in `regions`."""
        for stack in self.stacks if self.clusters else ():
            if stack.region and stack.region not in regions:
                raise UsageError(
                    f"stack {stack.name} is in {stack.region}, but the images are for {', '.join(regions)}. "
                    "Change region or copy_to_regions in the image variables, then run `quorate image build`"
                )


def target_for(names: list[str], warn: Warn, *, by_name: bool) -> Target:
    """Resolve cluster names, or with `by_name` also stack names, and switch to their AWS profile."""
    project = find_workspace().project
    if project is None:
        return Target(names, [], warn)
    if not names:
        stack = with_deployed_cluster(project.stack())
        return _activate(Target([stack.cluster], [stack], warn))
    found = {name: _find_stack(project, name, by_name=by_name) for name in names}
    clusters = [stack.cluster if stack else name for name, stack in found.items()]
    return _activate(Target(clusters, [stack for stack in found.values() if stack], warn))


def account_target(warn: Warn) -> Target:
    """Switch to the account of the project's current stack, without selecting its cluster."""
    project = find_workspace().project
    if project is None or not project.stacks():
        return Target([], [], warn)
    try:
        stack = project.stack()
    except NoStackSelected as error:
        cause = Explanation.of(error.args[0]).cause
        raise UsageError(f"{cause}. Set PULUMI_STACK, or run `pulumi stack select NAME`") from error
    return _activate(Target([], [stack], warn))


def _built_roles(stack: Stack) -> list[str]:
    """Weekly patching leaves out a role with an AMI ID, whose parameter it may not publish."""
    images = images_of(stack)
    if not any(key.endswith(":github") for key in stack.config):
        return list(images)
    return [role for role, image in images.items() if not image.startswith("ami-")] or list(images)


def _find_stack(project: Project, name: str, *, by_name: bool) -> Stack | None:
    if by_name and name in project.stacks():
        return with_deployed_cluster(project.stack(name))
    owners = []
    for candidate in project.stacks():
        with suppress(UsageError):  # An unrelated stack may be unreadable.
            if (stack := project.stack(candidate)).cluster == name:
                owners.append(stack)
    if len(owners) > 1:
        raise UsageError(f"several stacks have a cluster named {name}. Select one with --stack")
    return owners[0] if owners else stack_of(name, None)


def _activate(target: Target) -> Target:
    if len({stack.profile for stack in target.stacks}) > 1:
        raise UsageError("the selected stacks use different AWS profiles. Run the command once for each")
    for stack in target.stacks:
        use_account_of(stack)
    return target
