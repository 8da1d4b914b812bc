"""Make every resource of a cluster wait until AWS has confirmed that the cluster's name is free.

Creating a topic, a dashboard, an alarm, a grant, a load balancer or a bucket succeeds if it already exists.
A second stack with the same name would take those over, and delete them when it is destroyed. Creating a role
or a table fails instead, so the managers' role and the table are created first and deleted last.
"""

from __future__ import annotations

import pulumi


class NameClaim:
    """The resources that hold a cluster's name, in the order of their creation."""

    def __init__(self) -> None:
        self._holders: list[pulumi.CustomResource] = []

    def add(self, holder: pulumi.CustomResource) -> None:
        """Make each resource that is declared from now on depend on `holder`."""
        self._holders.append(holder)

    def enforced_in(self, opts: pulumi.ResourceOptions | None) -> pulumi.ResourceOptions:
        """Return a component's options, with which the claim applies to all of its descendants."""
        return pulumi.ResourceOptions.merge(opts, pulumi.ResourceOptions(transformations=[self._wait]))

    def _wait(self, args: pulumi.ResourceTransformationArgs) -> pulumi.ResourceTransformationResult | None:
        # Children do not inherit `depends_on`, and Pulumi orders deletions only by direct dependencies.
        if not isinstance(args.resource, pulumi.CustomResource):
            return None
        after_claim = pulumi.ResourceOptions(depends_on=list(self._holders))
        return pulumi.ResourceTransformationResult(args.props, args.opts.merge(after_claim))
