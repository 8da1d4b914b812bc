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
        return {**table, "assumed_within": self.assumed, "measured_at": self.at}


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
            pair = frozenset((report.zone, zone))
            samples.setdefault(pair, []).append(report.milliseconds[zone])
    hint = "Managers with a current image start measuring two minutes after boot. Try again later"
    for first, other in combinations(names, 2):
        if frozenset((first, other)) not in samples:
            raise Unknown(f"no manager has measured the round-trip time between {first} and {other}. {hint}")
    if not samples:
        raise Unknown(f"no round-trip times have been measured; at least two managers are required. {hint}")
    medians = {pair: statistics.median(times) for pair, times in samples.items()}
    intra_zone = [time for pair, time in medians.items() if len(pair) == 1]
    estimate = statistics.median(intra_zone) if intra_zone else min(medians.values())

    def row(source: str) -> tuple[float, ...]:
        pairs = (frozenset((source, target)) for target in names)
        return tuple(round(medians.get(pair, estimate), 3) for pair in pairs)

    return ZoneLatencies(
        zones=names,
        milliseconds=tuple(row(zone) for zone in names),
        assumed=tuple(zone for zone in names if frozenset((zone,)) not in medians),
        at=min(report.at for report in reports),
    )
