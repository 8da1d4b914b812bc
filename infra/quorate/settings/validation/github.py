"""Check that the patch role publishes only for its own cluster, and is not removed by accident."""

from __future__ import annotations

from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.schema.cluster import Settings


def check_own_images(settings: Settings, namespace: str) -> None:
    """Raise SettingsRefused for a parameter that other clusters may read. IAM cannot restrict its labels."""
    if not (settings.github and settings.github.patch_workflow):
        return
    prefix = f"resolve:ssm:/quorate/{settings.cluster}/images/"
    reason = "the role could otherwise choose another cluster's images; change it, and run `quorate up`"
    problems = [
        Problem(key, image, f"must start with {prefix} with github.patchWorkflow", reason)
        for key, image in (("image", settings.image), ("workerImage", settings.worker_image))
        if image.startswith("resolve:ssm:") and not image.startswith(prefix)
    ]
    SettingsRefused.raise_any(namespace, problems)


def missing_patch_workflow(settings: Settings) -> Problem:
    """Return the problem of a stack that has a patch role, but does not name its workflow."""
    cluster = settings.cluster
    steps = (
        "without it, the patch role would be deleted, and patching would stop. To keep the role: "
        "(1) set the key to the workflow's file name, such as quorate-patch.yml; "
        f"(2) in image and workerImage, replace /quorate/images with /quorate/{cluster}/images; "
        f"(3) in the workflow, add `--built-for {cluster}` to `image prune`, and set PULUMI_STACK to the "
        "stack's name and QUORATE_CALLER_CIDR to auto in the job's env; "
        '(4) run `quorate up`, and commit. To remove the role, set the key to ""'
    )
    return Problem("github.patchWorkflow", "(not set)", "must be set while the stack has a patch role", steps)
