"""Keeps services with local data on the instance that holds it, if the stack sets `pinVolumes`."""
