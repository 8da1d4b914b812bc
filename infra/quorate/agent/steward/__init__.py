"""The controller that reconciles the swarm with the plan. It runs on every manager and acts on the leader.

follower.py   waits for this node to become the leader
leader.py     the reconciliation loop: membership first, then the workload
pacing.py     how long the loop waits between passes
observe.py    reads nodes, groups, instances and the table into a snapshot
decide.py     runs the rules in order
apply.py      executes actions, proving leadership before AWS writes
deployments.py  events for deployments, and the migrations that they leave
state/        the cluster view, actions, and memory between passes
membership/   labelling, promotion, demotion, replacement and teardown
drain/        moving tasks off nodes, and rebalancing services
requests/     operator requests
autoscale/    service and pool autoscaling
ingress/      load balancer targets
registry/     ECR logins
data/         volume inventories and the termination check
reporting/    the leader's report and the status file
"""
