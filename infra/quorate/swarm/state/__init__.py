"""Nodes, services, tasks and instances as plain values.

snapshot.py       nodes, groups and instances
services.py       services and tasks
service_state.py  the one definition of a service's state
stacks.py         the services and tasks of a stack
deployments.py    a stack's lock and its latest deployments
volumes.py        where each mount's contents are stored
occupancy.py      the inputs of `quorate.placement`

Each other module reads or writes the state of the feature that it is named after, such as pins.py.
"""
