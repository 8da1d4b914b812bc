"""The queue between the agent and AWS."""

import threading
from unittest.mock import Mock

from quorate.agent.shipping import outbox
from quorate.agent.shipping.outbox import CAPACITY, Outbox


def test_a_stalled_log_upload_never_blocks_logging_and_drops_only_the_oldest_lines():
    sent, stalled, resume = [], threading.Event(), threading.Event()

    def send(batch):
        stalled.set()
        resume.wait()
        sent.extend(batch)

    box = Outbox(lambda: send, Mock())
    box.put("first")
    assert stalled.wait(30)
    for number in range(CAPACITY + 5):
        box.put(number)
    assert not box.flush(0)

    resume.set()
    assert box.flush(30)
    assert sent == ["first", *range(5, CAPACITY + 5)]


def test_failed_log_uploads_are_reported_once_and_retried_without_losing_lines(monkeypatch):
    monkeypatch.setattr(outbox, "PAUSE_SECONDS", 0.001)
    send, errors = Mock(side_effect=[KeyError, KeyError, None]), []
    box = Outbox(Mock(side_effect=[ImportError, send]), errors.append)

    box.put(1)
    box.put(2)

    assert box.flush(30)
    assert [call.args[0] for call in send.mock_calls] == [[1, 2]] * 3
    assert list(map(type, errors)) == [ImportError, KeyError]
