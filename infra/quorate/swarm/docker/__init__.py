"""Clients for the Docker Engine and SwarmKit APIs."""
