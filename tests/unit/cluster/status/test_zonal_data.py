"""The list of the data in one zone needs only the permissions of the cluster's operator policy."""

import pytest

from quorate.cluster.status.zonal_data import zonal_data
from quorate.contract.durable_volumes import VOLUMES_ITEM
from quorate.errors import Unknown

from ...app.projects import DraftTable

DENIED = {VOLUMES_ITEM: Unknown("AccessDenied")}


def test_the_registry_is_not_read_without_durable_volumes():
    assert zonal_data(DraftTable(DENIED, durable=False)) == []


def test_an_unreadable_registry_is_not_taken_for_an_empty_one():
    with pytest.raises(Unknown):
        zonal_data(DraftTable(DENIED))
