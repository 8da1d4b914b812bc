"""Decide what to write. Nothing here changes the swarm."""
