"""`eventually` retries transient errors and no others."""

from unittest.mock import Mock

import pytest

from ..lab.waiting import eventually


@pytest.mark.parametrize("mistake", [KeyError, IndexError, ValueError, StopIteration, TypeError])
def test_the_test_wait_helper_raises_a_programming_error_at_the_first_poll(mistake):
    with pytest.raises(mistake):
        eventually(Mock(side_effect=[mistake, True]), pause=0)


def test_the_test_wait_helper_retries_transient_and_expected_errors():
    poll = Mock(side_effect=[OSError, AssertionError, KeyError, None, "ready"])

    assert eventually(poll, pause=0, retry_on=[KeyError]) == "ready"


def test_a_timeout_of_the_test_wait_helper_keeps_the_traceback_of_the_last_error():
    with pytest.raises(AssertionError, match="refused") as timeout:
        eventually(Mock(side_effect=OSError("refused")), seconds=0)

    assert isinstance(timeout.value.__cause__, OSError)
