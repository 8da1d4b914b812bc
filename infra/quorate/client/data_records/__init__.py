"""Store the records of `quorate.swarm.data`."""
