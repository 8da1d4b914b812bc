"""The monthly cost of a cluster at list prices.

estimate.py    the estimate, from a cluster's settings; start here
storage.py     the prices of RDS and EFS
monitoring.py  the prices of CloudWatch
summary.py     the total, as a sentence

layout/cost.py has the prices of nodes and the network. cli/cost.py prints the estimate for `init` and `up`,
and components/cost.py states it in a Pulumi preview.
"""
