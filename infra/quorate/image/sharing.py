"""Check that an AMI can be shared. AWS itself refuses only after the build."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from quorate.errors import UsageError
from quorate.image.variables import read_list, read_map, read_variables

_AWS_MANAGED_ALIAS = "alias/aws/"


def check_sharing(source: Path | None, build_region: str, report: Callable[[str], None]) -> None:
    """Raise UsageError if the variables in `source` share an image that has an AWS managed key."""
    if not read_list("share_with_accounts", "encryption", source):
        return
    build_key = read_variables("encryption", source).get("kms_key_id", "")
    region_keys = read_map("region_kms_key_ids", "encryption", source)
    keys = {build_region: build_key, **region_keys}
    for region in (build_region, *read_list("copy_to_regions", "region", source)):
        key = keys.get(region, "")
        if _AWS_MANAGED_ALIAS in key:
            variable = "region_kms_key_ids" if region in region_keys else "kms_key_id"
            raise UsageError(
                f"invalid share_with_accounts: the image in {region} would be encrypted with {key!r:.100}, "
                f"and AWS managed keys cannot be shared. Set {variable} to a customer managed key"
            )
        if not key:
            report(
                f"warning: sharing fails unless your account's default EBS key in {region} is customer "
                "managed. Set kms_key_id, and region_kms_key_ids for each copy"
            )
