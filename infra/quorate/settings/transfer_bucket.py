"""The name of the bucket that `dataTransfers` creates, which commands derive without the stack's outputs."""

import hashlib
import re

TRANSFER_BUCKET = re.compile("quorate-imports-[0-9a-f]{16}")


def transfer_bucket(account: str, region: str, cluster: str) -> str:
    digest = hashlib.sha256(f"{account}/{region}/{cluster}".encode()).hexdigest()
    return f"quorate-imports-{digest[:16]}"
