"""The lab tells a project's own modules from the libraries in the project's virtual environment."""

import sys

import pytest

from quorate.errors import Failed
from quorate_lab.pulumi_engine import Run


def test_a_pulumi_program_error_points_to_the_users_code_and_libraries_stay_loaded(
    cloud, tmp_path, monkeypatch
):
    site = tmp_path / ".venv/lib/site-packages"
    site.mkdir(parents=True)
    (site / "a_library.py").write_text("def fail(): raise ValueError('invalid')")
    (tmp_path / "own_module.py").touch()
    (tmp_path / "__main__.py").write_text("import a_library, own_module\na_library.fail()")
    (tmp_path / "Pulumi.yaml").write_text("name: mine")
    monkeypatch.syspath_prepend(site)
    run = Run(
        tmp_path,
        "lab",
        {"aws:region": cloud.region},
        state_path=tmp_path / "state.json",
        endpoint=cloud.endpoint,
        nonce=cloud.nonce,
    )

    with pytest.raises(Failed, match=r"at __main__\.py:2: ValueError"):
        run.preview()

    assert sys.modules.pop("a_library", None) is not None
    assert "own_module" not in sys.modules
