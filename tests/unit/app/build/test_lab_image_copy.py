"""The lab's helper reports through `sys.stderr`, which the live display replaces."""

from unittest.mock import Mock

import pytest

from quorate.app.build import lab_images


@pytest.mark.parametrize(("code", "causes"), [(0, []), (1, ["redis:7 was not copied to the lab: denied"])])
def test_a_copy_relays_its_progress_and_reports_its_failure(code, causes, monkeypatch, capsys):
    helper = ["sh", "-c", f"echo copying >&2; echo denied; exit {code}"]
    monkeypatch.setattr(lab_images, "lab_helper", lambda: helper)
    monkeypatch.setattr(lab_images, "_uses_own_docker", lambda: True)
    monkeypatch.setattr(lab_images, "image_sources", lambda _draft: {})

    findings = lab_images.copy_to_lab(Mock(services={"cache": {"image": "redis:7"}}), is_copied=False)

    assert [finding.cause for finding in findings] == causes
    assert capsys.readouterr().err == "copying\n"
