"""Remove nodes from load balancers before a drain, and add them back afterwards.

The `quorate.ingress` node label determines target group membership. `drain/move_tasks.py` removes the label
as the first step of every drain.

read_targets.py    reads target health and published ports
targets_view.py    relates nodes to targets, and determines what a drain waits for
place_targets.py   manages the label and target registration
backends.py        finds the services that a proxy's routes reach
describe_ports.py  builds the response for `quorate cluster ingress`
"""
