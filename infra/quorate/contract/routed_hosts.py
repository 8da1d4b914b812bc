"""Read a deployed service's hosts, whichever label has them."""

from collections.abc import Mapping

from quorate.contract.labels import LABEL_HOST, LABEL_PROTECTED_HOST


def routed_hosts(labels: Mapping[str, str]) -> str:
    """Return the comma-separated hosts, or an empty string."""
    return labels.get(LABEL_PROTECTED_HOST) or labels.get(LABEL_HOST, "")
