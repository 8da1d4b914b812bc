"""The location of the example alert rules for Prometheus."""

from pathlib import Path

RULES = Path(__file__).parents[3] / "examples/prometheus-alerts.yml"
