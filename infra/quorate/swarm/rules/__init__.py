"""Pure rules that the steward and the operator's commands must apply alike.

termination.py    whether an instance may be terminated
refusals.py       the refusals that follow from a drain's forecast
local_data.py     which services are pinned, and where their data is
service_*.py      a service's labels, load, mounts and IAM role
pool_marks.py     a pool's disposable patterns, applied to services
node_template.py  the node that a pool would launch next
volume_surge.py   when a pool stops growing for a durable volume
drill_result.py   what a drill measures, and how it is judged
"""
