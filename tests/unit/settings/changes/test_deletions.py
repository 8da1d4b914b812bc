"""Each change of the settings that deletes data gets one warning."""

import pytest

from quorate.settings.changes.deletions import StoredData, deletion_warnings
from quorate.settings.parsing import parse_arguments

KEYS = {"cluster": "shop", "zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678"}


def warnings(stored, **keys):
    return list(deletion_warnings(parse_arguments(KEYS | keys, "shop"), stored))


@pytest.mark.parametrize(
    ("stored", "keys", "effect"),
    [
        (StoredData(file_system="fs-1"), {"efs": True}, "deletes the EFS file system fs-1"),
        (StoredData(file_system="fs-1", retains_files=True), {"efs": True}, "detaches the EFS file system"),
        (StoredData(databases=("db",)), {"databases": {"db": {"version": 17}}}, "instance of database db"),
        (StoredData(has_logs=True), {"logs": True}, "log groups"),
        (StoredData(has_flow_logs=True), {"flow_logs": "cloudwatch"}, "flow logs"),
    ],
)
def test_removing_the_key_of_stored_data_gives_a_warning(stored, keys, effect):
    assert warnings(stored, **keys) == []
    (warning,) = warnings(stored)
    assert effect in warning


@pytest.mark.parametrize(
    ("stored", "key"),
    [
        (StoredData(has_logs=True, log_days=30), "logs"),
        (StoredData(backup_days=30), "backup"),
        (StoredData(snapshot_days=30), "durable_volumes"),
    ],
)
def test_only_a_shorter_retention_gives_a_warning(stored, key):
    assert warnings(stored, **{key: {"retention": "30d"}}) == []
    assert warnings(stored, **{key: {"retention": "60d"}}) == []
    (warning,) = warnings(stored, **{key: {"retention": "7d"}})
    assert "older than 7 days" in warning
