"""The program refuses a disk below its image's size, and values that YAML has changed in a new stack."""

from __future__ import annotations

import pytest

from .conftest import Answers, changed, run

LARGE = "ami-0123456789abcdef0"
POOL = {"name": "general", "min": 1, "max": 3, "instanceTypes": ["t3.small"]}


class LargeImage(Answers):
    """An account in which one image has a root volume of 50 GiB, and a larger second volume."""

    def call(self, args):
        result = super().call(args)
        if args.token.endswith(":getAmi") and LARGE in str(args.args):
            result["blockDeviceMappings"] = [
                {"deviceName": "/dev/sdb", "ebs": {"volume_size": "500"}},
                {"deviceName": "/dev/xvda", "ebs": {"volume_size": "50"}},
            ]
        return result


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({"image": LARGE}, "quorate:disk.gib = 30"),
        ({"workerImage": LARGE}, "quorate:workers[0].disk.gib = 30"),
        (
            {"image": LARGE, "disk": {"gib": 50}, "workers": [POOL | {"disk": {"gib": 49}}]},
            "quorate:workers[0].disk.gib = 49",
        ),
    ],
)
def test_a_disk_that_is_smaller_than_its_image_is_refused(refusal, keys, expected):
    message, declared = refusal(answers=LargeImage(), **{"workers": [POOL], "disk": {"gib": 30}} | keys)
    (line,) = message.splitlines()
    assert line.startswith(f"{expected}: must be at least 50; the root volume of {LARGE} has 50 GiB")
    assert declared.resources == []


def test_a_retyped_value_is_refused_in_a_new_stack_and_kept_in_a_running_one(deploy, tmp_path, monkeypatch):
    outputs = deploy(tags={"release": 1.1}).outputs
    (tmp_path / "Pulumi.yaml").write_text("name: quorate\n")
    (tmp_path / "Pulumi.lab.yaml").write_text("config:\n  quorate:tags: {release: 1.10}\n")
    monkeypatch.setattr("pulumi.runtime.get_root_directory", lambda: str(tmp_path))
    warnings = []
    monkeypatch.setattr("pulumi.log.warn", warnings.append)
    config = changed(tags={"release": 1.1})

    declared, error = run(config)
    assert "quorate:tags.release = 1.10: must be quoted" in str(error) and declared.resources == []

    _, error = run(config, answers=Answers(outputs=outputs))
    assert error is None
    assert any('to keep the value of a running cluster, write "1.1"' in line for line in warnings)
