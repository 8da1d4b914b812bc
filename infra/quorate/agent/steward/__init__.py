"""The controller on every manager, which keeps the swarm as the plan says. Only the one on the leader acts.

__main__.py             the program: from user-data to SIGTERM
follower.py             every other manager: watches its engine until this node leads
leader.py               the leader's passes: membership first, then the workload
observe.py              reads nodes, the table, groups and instances into one Snapshot
read_workload.py        adds services, tasks and load balancer targets to it
isolation.py            contains failing reads and writes, and retries them with backoff
failures.py             describes such a failure for the report
poll_gaps.py            keeps timers running over a failed poll
check_voters.py         which voters' answers get to the leader, whatever Swarm lists
view.py                 relations within a snapshot: which node is which instance, which instances are gone
decide.py               all rules in their order, with the reason for it; the rules themselves are in:
publish_join_data.py    where nodes may join, and with which token
dissolve.py             the end of a whole cluster
label_nodes.py          labels, and with the first ones a node's availability
promote_and_demote.py   who becomes a manager, and who stops being one
quorum.py               the members of raft, and layout's verdict on each change among them
watch_launches.py       launches that AWS holds back or nobody completes
serve_request.py        what an operator asked for in the table
move_tasks.py           how services leave a node before it is drained
ingress/                how a node leaves the load balancers before that, and comes back
forecast_drain.py       what a drain would do to each service
choose_instances.py     the workers that end when an operator makes a pool smaller
level_services.py       tasks brought back onto nodes that are new or were drained
drain_leaving_nodes.py  instances that AWS ends: emptied, off the list, then by their hook
replace_silent.py       instances in service without a node that answers
remove_gone.py          nodes whose instance has ended
login_rules.py          which service is given a login to ECR, and when it is left alone
renew_logins.py         writes those logins, beside the passes
autoscale/              services and pools that follow the load, beside the passes
data/                   volume inventories and the termination gate
actions.py              actions, notes and the memory between two looks, as values
pool_memory.py          the part of that memory which the scaling of pools has
handover.py             when a leader that cannot act gives up the lead
handover_witness.py     whether AWS answers this manager, for a leader that it does not answer
apply.py                carries actions out; proves leadership before it changes anything outside the swarm
report.py               how the leader finds the cluster, written for operators into the table
service_warnings.py     services below their count or with invalid labels
status_file.py          what the last pass saw and did, on tmpfs
"""
