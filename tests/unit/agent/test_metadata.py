"""The IMDSv2 client gets a session token first, and retries while the service is unavailable."""

from __future__ import annotations

import pytest

from quorate.agent.metadata import Metadata
from quorate.errors import Failed, Unknown
from quorate.swarm.retry import Deadline

from .fake_metadata import MetadataService, service

__all__ = ["service"]


def client(service: MetadataService) -> Metadata:
    return Metadata(f"http://127.0.0.1:{service.server_address[1]}")


def test_one_instance_metadata_session_is_reused_for_all_requests(service: MetadataService) -> None:
    metadata = client(service)
    identity = metadata.identity(Deadline(5))
    assert (identity.instance, identity.address) == ("i-1", "10.20.0.4")
    assert metadata.vpc() == "vpc-1"
    assert metadata.must_terminate()
    assert service.sessions == 1


def test_an_expired_instance_metadata_session_is_renewed(service: MetadataService) -> None:
    metadata = client(service)
    assert metadata.get("user-data") == b"{}"
    service.sessions += 1
    assert metadata.get("user-data") == b"{}"


def test_a_missing_instance_metadata_path_returns_none(service: MetadataService) -> None:
    assert client(service).get("meta-data/tags") is None


@pytest.mark.parametrize("statuses", [[500, 503], [404, 404], [401, 401, 401]])
def test_metadata_errors_are_retried_until_the_service_responds(
    service: MetadataService, statuses: list[int]
) -> None:
    service.script = list(statuses)
    assert client(service).wait_for("user-data", Deadline(10)) == b"{}"


def test_a_persistent_metadata_error_is_reported_with_its_status_code(service: MetadataService) -> None:
    service.script = [503] * 1000
    with pytest.raises(Failed, match="the service returned 503"):
        client(service).wait_for("user-data", Deadline(0.5))


def test_an_unreachable_metadata_service_raises_the_unknown_state_error() -> None:
    with pytest.raises(Unknown, match="no response"):
        Metadata("http://127.0.0.1:9").get("user-data")
