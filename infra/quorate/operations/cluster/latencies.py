"""Combine the managers' measurements into a matrix of round-trip times between zones."""

from __future__ import annotations

import statistics
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import combinations

from quorate.contract.round_trips import RoundTrips
from quorate.errors import Unknown


@dataclass(frozen=True)
class ZoneLatencies:
    """Symmetric round-trip times between `zones`, in milliseconds.

    `at` is the time of the oldest measurement. `assumed` lists the zones whose internal latency is estimated
    because they have only one manager.
    """

    zones: tuple[str, ...]
    milliseconds: tuple[tuple[float, ...], ...]
    assumed: tuple[str, ...]
    at: float

    def to_json(self) -> Mapping[str, object]:
        """Return the document that `quorum-layout --rtt` reads."""
        table = {"zones": self.zones, "rtt_ms": self.milliseconds}
        return {"schema": 1, **table, "assumed_within": self.assumed, "measured_at": self.at}


def zone_latencies(zones: Iterable[str], measured: Iterable[RoundTrips]) -> ZoneLatencies:
    """Return the median for each pair of `zones`. Raises Unknown if a pair has no measurement.

    A missing intra-zone time defaults to the median of the other zones, or else to the shortest inter-zone
    time, which is a conservative estimate.
    """
    names = tuple(sorted(set(zones)))
    reports = [times for times in measured if times.zone in names]
    samples: dict[frozenset[str], list[float]] = {}
    for report in reports:
        for zone in report.milliseconds.keys() & set(names):
            samples.setdefault(frozenset((report.zone, zone)), []).append(report.milliseconds[zone])
    later = "Managers with a current image start measuring two minutes after boot. Try again later"
    for first, other in combinations(names, 2):
        if frozenset((first, other)) not in samples:
            raise Unknown(f"no manager has measured the round-trip time between {first} and {other}. {later}")
    if not samples:
        raise Unknown(f"no round-trip times have been measured; at least two managers are required. {later}")
    medians = {pair: statistics.median(times) for pair, times in samples.items()}
    within = [time for pair, time in medians.items() if len(pair) == 1]
    usual = statistics.median(within) if within else min(medians.values())
    return ZoneLatencies(
        names,
        tuple(tuple(round(medians.get(frozenset((a, b)), usual), 3) for b in names) for a in names),
        tuple(zone for zone in names if frozenset((zone,)) not in medians),
        min(report.at for report in reports),
    )
