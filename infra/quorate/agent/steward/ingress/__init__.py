"""Takes nodes out of the load balancers before they are drained, and brings them back afterwards.

A node's label `quorate.ingress` says whether it is to get connections, and its place in the target groups
follows from that. `move_tasks.py` removes the label as the first step of every drain.

read_targets.py    asks AWS for the targets' states, and the engine for published ports
targets_view.py    which node is in, which is on its way, and what a drain has to wait for
place_targets.py   gives and removes the label, and registers and deregisters by it
describe_ports.py  the answer to `quorate cluster ingress`
"""
