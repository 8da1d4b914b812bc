"""An offline simulation of the Swarm scheduler.

inputs.py        node, service and task types
addresses.py     counts the addresses of an overlay network
compose.py       placement requirements from a Compose file
filters.py       checks whether a node can run a task
scheduler.py     selects a node for each task
simulation.py    adds and removes tasks and nodes step by step
arrival.py       predicts placement after a deploy
level.py         counts the moves needed to rebalance a service
sizing.py        computes a node count that is sufficient for any placement
offers.py        models the nodes that a pool would launch
purchase.py      plans scale-out
choose_nodes.py  selects nodes for manual scale-in
unneeded.py      selects nodes for automatic scale-in

Modelled on SwarmKit's manager/scheduler (filter.go, nodeinfo.go, decision_tree.go). Plugin filters are
omitted, because the node list does not show which drivers a task needs.
"""
