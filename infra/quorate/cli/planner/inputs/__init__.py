"""Planner inputs: arguments, Compose files, member lists, price and latency tables, Docker and AWS."""
