"""Counts the addresses of overlay networks, and warns before they run out."""
