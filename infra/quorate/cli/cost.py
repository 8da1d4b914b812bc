"""The cost estimate that `quorate init` and `quorate up` print."""

from __future__ import annotations

import textwrap
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.cli.command import WIDTH

if TYPE_CHECKING:
    from quorate.settings import Settings


def cost_document(settings: Settings) -> dict[str, Any]:
    from quorate.layout.cost import LIST_PRICES
    from quorate.operations.init.estimate import EXCLUDED, EXCLUDED_WITH_DOMAIN, estimate
    from quorate.operations.init.storage_cost import storage_exclusions

    items = estimate(settings)
    excluded = EXCLUDED_WITH_DOMAIN if settings.ingress else EXCLUDED
    return {
        "monthly": round(sum(item.monthly for item in items), 2),
        "currency": LIST_PRICES.currency,
        "price_region": LIST_PRICES.region,
        "price_date": LIST_PRICES.date,
        "items": [asdict(item) for item in items],
        "excluded": (*storage_exclusions(settings), *excluded),
    }


def cost_lines(cost: dict[str, Any] | None, region: str) -> list[str]:
    if cost is None:
        return ["Monthly cost: none. The lab does not use AWS."]
    basis = f"These are on-demand list prices for {cost['price_region']} as of {cost['price_date']}"
    if region != cost["price_region"]:
        basis += f"; prices in {region} may be higher"
    return [
        f"Estimated monthly cost: {cost['monthly']:.2f} {cost['currency']}",
        *(f"  {item['name']:<32}{item['quantity']:>4}{item['monthly']:>9.2f}" for item in cost["items"]),
        *textwrap.wrap(
            f"{basis}. Not included: {', '.join(cost['excluded'])}.", WIDTH, break_on_hyphens=False
        ),
    ]
