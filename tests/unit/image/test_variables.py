"""A project's variable file overrides the defaults, and survives editing by people and by pins."""

import pytest

from quorate.errors import UsageError
from quorate.image.variables import read_list, read_variables, write_variables

EDITED = """\
  region="eu-west-1" // Ireland
/*
region = "commented-out"
*/
ssm_agent_url = "https://example.com/#x"
copy_to_regions = [
  "eu-north-1", # "eu-south-1",
]
region_kms_key_ids = {
  region = "nested"
}"""


@pytest.mark.parametrize("text", [EDITED, "\ufeff" + EDITED.replace("\n", "\r\n")])
def test_a_hand_edited_packer_var_file_is_read_and_updated_in_place(tmp_path, text):
    path = tmp_path / "image.pkrvars.hcl"
    path.write_bytes(text.encode())
    assert read_variables("region", path) == {
        "region": "eu-west-1",
        "instance_type": "",
        "ssm_agent_url": "https://example.com/#x",
    }
    assert read_list("copy_to_regions", "region", path) == ["eu-north-1"]

    write_variables("region", path, {"region": "eu-west-2", "subnet_id": "subnet-1"})

    expected = text.removeprefix("\ufeff").replace("eu-west-1", "eu-west-2")
    assert path.read_bytes().startswith(expected.encode())
    assert read_variables("region", path)["subnet_id"] == "subnet-1"


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"region = eu-west-1", "double quotes"),
        (b"region = 'eu-west-1'", "double quotes"),
        (b'\nregion: "eu-west-1"', "line 2"),
        (b'region = "a"\nregion = "b"', "line 2"),
        (b'copy_to_regions = [\nregion = "b"', "line 1"),
        (b'# comment\rregion = "a"', "line endings"),
        ('region = "a"'.encode("utf-16"), "not UTF-8"),
    ],
)
def test_a_malformed_packer_var_file_never_falls_back_to_the_default_region(tmp_path, content, message):
    path = tmp_path / "image.pkrvars.hcl"
    path.write_bytes(content)
    with pytest.raises(UsageError, match=message):
        read_variables("region", path)
