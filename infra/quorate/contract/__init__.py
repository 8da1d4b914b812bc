"""The agreement between program and nodes: the Pulumi program writes through it, nodes read through it.

compatibility.py   the rule of both documents: which reader may act on what, and what it ignores
user_data.py       the document that an instance finds in its metadata at boot
plan.py            the document in the table that the steward follows
listeners.py       the load balancers' listeners and target groups in it
pool_scaling.py    the plan's pools with autoscale, and an operator's hold on one
cluster_names.py   names of groups, hooks, the table, the token parameter, and tags
hook_times.py      the times of lifecycle hooks
labels.py          labels of the swarm's nodes
items.py           ids and attributes of the table's items
node_reports.py    why a node did not become a member, in its own words
round_trips.py     how long a manager's packets take to the others
requests.py        what operators ask of the steward through the table, and its answers
forecasts.py       what a drain would do, asked and answered through the table
published_ports.py  what services publish beside the listeners, as the steward answers it
reports.py         how the leader finds its cluster, for operators without a shell on a node
scaling_reports.py  the load that the leader measures, and what it decides for services and pools
samples.py         how much each task uses, from a node to the leader
usage_periods.py   how much each service has used on a node in the last day
node_access.py     the account, port and session document by which people reach a node
port_numbers.py    Swarm's ports, the sampler's, and those of the health service
bridge_pools.py    the addresses that a node's engine takes for its own bridges
zone_types.py      a zone's id and a zone's name, which are not the same

A configuration key that is to reach the nodes touches `settings/schema/cluster.py`, `user_data.py` or `plan.py` here,
`components/compute/user_data.py`, and the agent's file that uses it.

Nodes run the images of yesterday beside the program of today, so nothing that was ever written here may
change its meaning. Only the standard library and `quorate.errors` are imported: every node pays for imports
at boot.
"""
