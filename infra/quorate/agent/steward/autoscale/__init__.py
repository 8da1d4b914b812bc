"""Services and pools that follow the load: first more replicas, and nodes only where those find no room.

autoscaler.py       all of it in its order, beside the leader's passes
collect_samples.py  asks the nodes how much their tasks use
service_load.py     a service's rule, and its samples as shares of what a task may use
leave_alone.py      when a service's count may not be written
scale_services.py   looks, decides and writes the count of each service
scaling_report.py   decisions and their reasons, for the journal and for operators in the table

Pools are sized by a rule of `decide`, as a node that is given back is drained like any other:

pool_scaler.py     reads what that rule needs, and wakes the leader for a pending task
scale_pools.py     the rule: buying, then giving back, and what halts each
pool_view.py       what a pool has, what it expects, and what it can deliver
buy_nodes.py       nodes asked for, and launches taken back that failed
give_back_nodes.py  unneeded nodes, from the first look to the end of their instances
rebalance.py       evens out every pool across its zones
removal.py         the checks that scale-in and rebalancing share
explain_pools.py   the lines about all of it

The arithmetic is in `quorate.scaling` and `quorate.placement`.
"""
