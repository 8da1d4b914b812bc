"""Stack and Compose files have one size limit, which is checked before they are parsed."""

import pytest

from quorate.cli.planner.inputs.compose_files import read_services
from quorate.errors import UsageError
from quorate.yaml_limits import MAX_BYTES, read_limited


def test_a_file_of_exactly_the_size_limit_is_read(tmp_path):
    (tmp_path / "a").write_bytes(b"#" * MAX_BYTES)
    assert len(read_limited(tmp_path / "a")) == MAX_BYTES


def test_an_endless_file_is_refused_with_the_size_limit():
    with pytest.raises(UsageError, match="larger than 4,000,000 bytes"):
        read_limited("/dev/zero")


@pytest.mark.parametrize(
    "content", ["[" * (MAX_BYTES + 1), "é" * (MAX_BYTES // 2 + 1)], ids=["ascii", "utf8"]
)
def test_the_planner_refuses_an_oversized_compose_file_before_parsing_it(tmp_path, content):
    (tmp_path / "a").write_text(content)
    with pytest.raises(UsageError, match="4,000,000"):
        read_services(str(tmp_path / "a"))
