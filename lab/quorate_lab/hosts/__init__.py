"""Run each instance as a host with its own namespaces and a real Docker Engine.

inventory.py    keeps hosts in sync with instances and outages
host.py         one host's disk, namespaces and power
units.py        the boot sequence
dockerd.py      configures and supervises Docker Engine
engines.py      downloads Docker Engine; _node_programs.py adds BusyBox, runc and the CLI
fabric.py       a network namespace that simulates the VPC
registry.py     the image registry
fork_server.py  starts agents from a preloaded process
sweep.py        removes a lab's resources from the machine
"""
