"""Comparison of published ports with the load balancers."""
