"""Check a project's additions to its images, and the key that encrypts them."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from quorate.errors import Failed, UsageError
from quorate.image.project_tasks import find_tasks, shown_path, task_warnings
from quorate.image.task_check import check_tasks
from quorate.image.variables import read_map, read_variables
from quorate.project.doctor.account_facts import AwsReader
from quorate.project.doctor.check import Check, Status
from quorate.settings import Settings


def check_image_tasks(root: Path) -> Iterator[Check]:
    for warning in task_warnings(root):
        yield Check("image tasks", Status.WARNING, warning, "Move it there, with its `files` and `templates`")
    if tasks := find_tasks(root):
        yield _check_task_file(tasks, shown_path(root))


def _check_task_file(tasks: Path, shown: Path) -> Check:
    try:
        not_portable = check_tasks(tasks)
    except UsageError as error:
        return Check("image tasks", Status.FAILED, str(error), f"Edit {shown}")
    except Failed:
        return Check("image tasks", Status.SKIPPED, "needs a working Ansible", "Fix the problems above")
    if not_portable:
        return Check("image tasks", Status.WARNING, not_portable.cause, not_portable.remedy)
    return Check("image tasks", Status.OK, str(shown))


def check_patch_key(aws: AwsReader, source: Path, settings: Settings) -> Iterator[Check]:
    """Warn about a customer managed key that the patch role is not granted. The key's policy may admit it."""
    if not settings.github:
        return
    region_keys = read_map("region_kms_key_ids", "encryption", source)
    key = region_keys.get(aws.region, read_variables("encryption", source)["kms_key_id"])
    if not key:
        key = (aws.call("ec2", "get_ebs_default_kms_key_id") or {}).get("KmsKeyId", "")
    if not key or "alias/aws/" in key or key in settings.image_keys:
        return
    found = (aws.call("kms", "describe_key", KeyId=key) or {}).get("KeyMetadata")
    if found and found["KeyManager"] == "CUSTOMER" and found["Arn"] not in settings.image_keys:
        message = f"images are encrypted with {key}, which weekly patching has no permission to use"
        yield Check("image key", Status.WARNING, message, f"Add {found['Arn']} to imageKeys")
