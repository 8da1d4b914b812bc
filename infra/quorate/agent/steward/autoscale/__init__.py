"""Autoscaling: add replicas first, then nodes for the tasks that do not fit.

autoscaler.py       entry point, called between reconciliation passes
collect_samples.py  collects task resource usage from the nodes
service_scaler.py   sets the replica count of each service
pool_scaler.py      reads the inputs for pool scaling
pool_rules.py       runs scale_out.py, scale_in.py and zone_balancing.py as a rule of `decide`
volume_nodes.py     grows a fixed pool until a node is in the zone of a durable volume
scaling_report.py   records decisions in the journal and the coordination table

The calculations are in `quorate.scaling` and `quorate.placement`.
"""
