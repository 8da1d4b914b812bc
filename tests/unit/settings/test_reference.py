"""The generated configuration reference and Pulumi.yaml match the settings' types."""

from __future__ import annotations

import yaml

from quorate.settings import reference
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.pools import Pool

STALE = "run: make reference"


def test_the_configuration_reference_matches_the_settings_types() -> None:
    assert reference.PAGE.read_text() == reference.page(), STALE


def test_pulumi_yaml_matches_the_settings_types_descriptions_and_defaults() -> None:
    text = reference.PROJECT.read_text()
    assert text == reference.project(text), STALE
    declared = yaml.safe_load(text)["config"]
    assert {field.alias for field in Settings.model_fields.values()} - declared.keys() == {
        *("backup", "pinVolumes", "durableVolumes", "efsBackups", "efsRetain", "managerReserve"),
        *("autoRebalance", "tlsPolicy", "crossZone", "attachManagers", "logs", "flowLogs"),
    }


def test_every_configuration_key_has_a_description() -> None:
    fields = [*Settings.model_fields.values(), *Pool.model_fields.values()]
    assert [field.alias for field in fields if not field.description] == []
