"""The pages that are written from the settings' types say what the types say."""

from __future__ import annotations

import yaml

from quorate.settings import reference
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.pools import Pool

STALE = "run: make reference"


def test_the_page_of_all_keys_is_as_the_types_say() -> None:
    assert reference.PAGE.read_text() == reference.page(), STALE


def test_pulumi_is_told_the_same_types_descriptions_and_defaults() -> None:
    text = reference.PROJECT.read_text()
    assert text == reference.project(text), STALE
    declared = yaml.safe_load(text)["config"]
    assert list(declared) == [field.alias for field in Settings.model_fields.values()]


def test_every_key_says_what_it_is_for() -> None:
    fields = [*Settings.model_fields.values(), *Pool.model_fields.values()]
    assert [field.alias for field in fields if not field.description] == []
