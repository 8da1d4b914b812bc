"""The lab's provider enforces `aws:allowedAccountIds`, which `quorate up` writes."""

import pytest

from quorate.errors import UsageError
from quorate_lab.provider.configuration import Configuration


def test_only_a_list_with_the_labs_account_is_accepted():
    given = {"region": "us-east-1", "allowedAccountIds": '["123456789012"]'}
    assert Configuration.parse(given).region == "us-east-1"

    with pytest.raises(UsageError, match="does not list the lab's account"):
        Configuration.parse(given | {"allowedAccountIds": '["210987654321"]'})
