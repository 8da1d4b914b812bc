"""Collect task metrics on every node, without AWS calls or third-party packages.

__main__.py          entry point: samples every 15 seconds until SIGTERM
task_containers.py   discovers task containers
engine_poll.py       polls the engine in the background
cgroups.py           reads cgroup v1 and v2 counters
take_samples.py      computes each task's load from consecutive readings
metrics.py           formats samples for Prometheus
history_file.py      stores a day of usage in five-minute periods
inventory.py         lists the volumes and bind mounts that store data on this node
sample_server.py     HTTP server and access control
"""
