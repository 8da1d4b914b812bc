"""Planner output: text, JSON, SVG and the interactive HTML page."""
