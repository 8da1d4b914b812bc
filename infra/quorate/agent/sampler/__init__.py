"""The program on every node that measures its tasks. It calls no AWS, and imports the standard library alone.

__main__.py          the program: a sample every fifteen seconds, until SIGTERM
task_containers.py   the containers of this node's tasks, as its engine knows them
engine_look.py       a question to the engine that nobody waits for long
cgroups.py           a container's counters, from its control group of version 1 or 2
take_samples.py      readings of all tasks, and the samples between two of them
samples_text.py      the samples as Prometheus text
history_file.py      maximum and 95th percentile of every five minutes, for a day
inventory.py         the volumes and bind mounts that store data on this node
sample_server.py     the port, and who may ask what there
"""
