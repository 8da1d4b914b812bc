"""Run each instance as a host with its own namespaces and a real Docker Engine.

inventory.py     keeps hosts in sync with instances and outages
host.py          one host's disk, namespaces and power
units.py         the boot sequence
dockerd.py       configures and supervises Docker Engine
sshd.py          runs sshd
engines.py       downloads Docker Engine; node_programs.py adds BusyBox, runc and the CLI
fabric.py        a network namespace that simulates the VPC
host_disks.py    EBS volumes, from disk_files.py and loop_device.py
file_system.py   EFS as a shared directory
registry.py      the image registry
builder.py       the engine that builds images; example_images.py builds the examples
fork_server.py   starts agents from a preloaded process
sweep.py         removes a lab's resources from the machine
requirements.py  checks the machine

The other modules are helpers for names, states, namespaces, CPU limits and subprocesses.
"""
