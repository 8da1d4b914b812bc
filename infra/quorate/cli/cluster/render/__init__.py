"""Formats status reports, forecasts and autoscaling replays for `quorate cluster`."""
