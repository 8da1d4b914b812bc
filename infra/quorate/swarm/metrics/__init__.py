"""Fetching and parsing of Prometheus metrics."""
