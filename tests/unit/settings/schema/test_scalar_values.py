"""Tag and label values need no quotes."""

import pytest


@pytest.mark.parametrize(("value", "text"), [(4711, "4711"), (1.5, "1.5"), (True, "true"), ("True", "True")])
def test_numbers_and_booleans_in_tags_and_labels_become_strings(settings, value, text):
    pool = {"name": "a", "min": 1, "max": 2, "instanceTypes": ["t3.small"], "labels": {"key": value}}
    parsed = settings(tags={"key": value}, workers=[pool])
    assert parsed.tags == parsed.workers[0].labels == {"key": text}
