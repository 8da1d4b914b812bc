"""A drill matches its prediction only if it has measured that every URL responds again."""

import time
from types import SimpleNamespace

import pytest

from quorate.cluster.drill import run
from quorate.cluster.drill.measure import Measurement, Sample
from quorate.cluster.drill.prediction import predict
from quorate.cluster.drill.traffic import Outcome
from quorate.errors import Unknown

from ....sampling import sampled
from .surveys import CUT_OFF, NODES, service, survey

SHOP, BLOG = "https://shop.example.com/?token=secret", "https://blog.example.com/"
WEB, ZONAL = service("web", "a1 b1"), service("metrics", "a2", Constraints=["node.labels.quorate.zone==a"])
SURVEY = survey(WEB, ZONAL)
CUT, RECOVERED = 180, 200


class Outage:
    """Stands in for the clock and for `Traffic`. `shop` returns how a request at a time ends.

    A request that hangs fails after five seconds, and the sender reports nothing about one that is lost.
    """

    last_error = ""

    def __init__(self, shop, dies_at):
        self.now, self.shop, self.dies_at = 0.0, shop, dies_at

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def polls(self, interval, seconds):
        for _ in range(int(seconds / interval)):
            yield 0.0
            self.now += interval

    def measure(self, measurement, _began):
        moved = service("web", "b1 c1")[1]
        measurement.add(Sample(40, CUT_OFF, [WEB[0], ZONAL[0]], moved))
        measurement.add(Sample(RECOVERED, NODES, [WEB[0], ZONAL[0]], [*moved, *ZONAL[1]]))
        self.now = RECOVERED

    @property
    def has_stopped(self):
        return self.now >= self.dies_at

    @property
    def outcomes(self):
        times = [step / 2 for step in range(int(2 * min(self.now, self.dies_at)))]
        sent = [each for at in times for each in (Outcome(SHOP, at, self.shop(at)), Outcome(BLOG, at, ""))]
        delay = {"hangs": 5, "lost": 1e9}
        return [each for each in sent if each.sent_at + delay.get(each.problem, 0) <= self.now]


@pytest.fixture
def observe(monkeypatch):
    monkeypatch.setattr(run, "group_states", lambda *_: SURVEY.groups)

    def observe(shop=lambda _at: "", dies_at=1e9):
        outage = Outage(shop, dies_at)
        monkeypatch.setattr(run, "time", SimpleNamespace(monotonic=lambda: outage.now, sleep=time.sleep))
        monkeypatch.setattr(run, "polls", outage.polls)
        monkeypatch.setattr(run, "Traffic", lambda *_: outage)
        monkeypatch.setattr(run.DrillRun, "_measure", outage.measure)
        table = SimpleNamespace(cluster="prod", session=None)
        drill = run.DrillRun(table, None, predict(SURVEY), CUT, [SHOP, BLOG], (), print)
        return drill._observe(Measurement(SURVEY, predict(SURVEY), CUT, print), 0.0).mismatches

    return observe


def test_a_url_may_recover_after_the_cluster_because_its_load_balancer_takes_time(observe):
    assert observe(lambda at: "status 503" if at < RECOVERED + 40 else "") == ()


@pytest.mark.parametrize(
    "shop",
    sampled(
        [
            lambda _at: "status 503",
            lambda at: "status 503" if at > CUT else "",
            lambda at: "hangs" if at > CUT and at % 1 else "",
        ],
        every=3,
    ),
    ids=["always", "after the cut", "every other request"],
)
def test_a_drill_fails_if_one_url_keeps_failing_although_a_service_was_predicted_to_be_down(observe, shop):
    assert observe(shop) == ("requests to shop.example.com still failed after the cluster had recovered",)


@pytest.mark.parametrize("dies_at", [0, 100, RECOVERED + 1])
def test_a_drill_fails_if_its_sender_has_died(observe, dies_at):
    assert observe(dies_at=dies_at) == ("the requests stopped early: their process exited",)


@pytest.mark.parametrize(("first", "last"), [(0, 60), (10, CUT), (RECOVERED, 1e9)])
def test_a_drill_fails_if_its_sender_reports_nothing_for_a_while(observe, first, last):
    (mismatch,) = observe(lambda at: "lost" if first < at < last else "")
    assert mismatch.startswith(f"no request to shop.example.com was measured from {first} s")


def test_a_drill_fails_if_it_cannot_list_the_instances_afterwards(observe, monkeypatch):
    def unavailable(*_):
        raise Unknown("throttled")

    monkeypatch.setattr(run, "group_states", unavailable)
    assert observe() == ("cannot check whether an instance was lost: throttled",)
