"""The controller that reconciles the swarm with the plan. It runs on every manager and acts on the leader.

follower.py       waits for this node to become the leader
leader.py         the reconciliation loop: membership first, then the workload
pacing.py         how long the loop waits between passes
observe.py        reads nodes, groups, instances and the table into a snapshot
read_*.py         read the instances and the workload
decide.py         runs the rules in order
apply.py          executes actions, proving leadership before AWS writes
action_events.py  events for actions and outages
node_events.py    events for nodes that go down and return
isolation.py      contains failing reads and writes; failures.py describes them
deployments.py    events for deployments, and the migrations that they leave
removed_jobs.py   frees the reservations of removed jobs
task_history.py   keeps finished tasks from running again
state/            the cluster view, actions, and memory between passes
membership/       labelling, promotion, demotion, replacement and teardown
drain/            moving tasks off nodes, and rebalancing services
requests/         operator requests
drill/            pauses reactions during a zone drill
autoscale/        service and pool autoscaling
ingress/          load balancer targets
addresses/        counts the addresses of overlay networks
registry/         ECR logins
jobs/             scheduled and requested runs
data/             volume inventories and the termination check
pins/             keeps services on the instance that holds their data
volumes/          durable volumes
reporting/        the leader's report and the status file
monitoring/       health metrics and AWS events
"""
