"""Which `quorate.*` labels a service may have."""

import pytest

from quorate.deploy.check.labels import invalid_labels


def findings(labels, container_labels=None):
    spec = {"Name": "web", "Labels": labels, "TaskTemplate": {"ContainerSpec": {"Labels": container_labels}}}
    return [finding.code for finding in invalid_labels("web", spec)]


def test_maintenance_route_and_application_labels_are_known():
    record = {"quorate.app.project": "shop"}
    labels = {"quorate.maintenance": "interrupt", "quorate.host": "example.com", "quorate.port": "80"}
    assert findings(labels | record, record) == []


@pytest.mark.parametrize("key", ["quorate.maintenance", "quorate.hosts", "quorate.application"])
def test_an_unknown_key_or_value_is_reported(key):
    assert findings({key: "true"}) == ["invalid-label"]


def test_consent_on_the_containers_is_reported_as_ignored():
    assert findings({}, {"quorate.maintenance": "interrupt"}) == ["invalid-label"]
