"""The cost estimate that `quorate init` and `quorate up` print."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from quorate.cli.command import WIDTH, printable

if TYPE_CHECKING:
    from quorate.settings import Settings

_NAME_WIDTH = 32


def cost_document(settings: Settings) -> dict[str, Any]:
    from quorate.settings.cost.estimate import estimate

    return estimate(settings).to_json()


def cost_lines(cost: Mapping[str, Any] | None, region: str, subject: str = "") -> list[str]:
    """Itemize an estimate. `subject` qualifies the heading, as in " of cluster blue"."""
    from quorate.settings.cost.summary import cost_summary

    if cost is None:
        return ["Monthly cost: none. The lab does not use AWS."]
    basis = f"These are on-demand list prices for {cost['price_region']} as of {cost['price_date']}"
    if region != cost["price_region"]:
        basis += f"; prices in {region} may be higher"
    if cost["unpriced"]:
        basis += f". No price is known for: {', '.join(cost['unpriced'])}"
    width = max(_NAME_WIDTH, *(len(item["name"]) for item in cost["items"]))
    return [
        f"Estimated monthly cost{subject}: {cost_summary(cost)}",
        *(f"  {item['name']:<{width}}{item['quantity']:>4}{item['monthly']:>9.2f}" for item in cost["items"]),
        *textwrap.wrap(
            f"{basis}. Not included: {', '.join(cost['excluded'])}.", WIDTH, break_on_hyphens=False
        ),
    ]


def print_costs(costs: Mapping[str, Mapping[str, Any]], region: str) -> None:
    """Itemize each cluster's estimate."""
    for cluster, cost in costs.items():
        subject = f" of cluster {cluster}" if len(costs) > 1 else ""
        print(*map(printable, cost_lines(cost, cost.get("region", region), subject)), sep="\n")
