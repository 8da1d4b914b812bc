"""Asks the steward of a living cluster through the table, with AWS credentials alone.

find_cluster.py   the cluster that is meant, and the lab that runs here
request_table.py  requests posted, withdrawn and taken back, and the steward's answers
follow.py         a request from its first answer to its end
playbook_task.py  the same as a task of a playbook, which Ansible's plugin `quorate_request` calls
run_playbook.py   a playbook by ansible-runner, and why it stopped
group_states.py   the Auto Scaling groups as AWS has them now
latencies.py      round trips between zones, from those that each manager has measured
record_scaling.py  the leader's scaling reports, collected in a file
pool_group.py     one pool's group: its size, its bounds, and an instance ended by name
roll_pool.py      the nodes of a pool replaced by ones as its group launches them now
time_window.py    the hours of a week in which nodes may be replaced
hold_pool.py      a pool with autoscale, kept from the leader while an operator changes it
scale_pool.py     a pool made larger or smaller, from the first call to its end
termination.py    drains and terminates instances, asking the termination gate before each step
older_leader.py   the same checks from service specs, for a leader that has no gate
read_balancers.py   load balancers, their targets and the rules between them, as AWS has them now
compare_ingress.py  what is missing between these and the ports that services publish

The way to a node's shell and engine, with the same credentials:

find_nodes.py       the instance behind a word for a node; the managers, the likely leader first
session_manager.py  a key put on a node, a session started, and the call of AWS's plugin
node_ssh.py         ssh through such a session, with a key that is made for the call
engine_tunnel.py    a node's engine at a socket on this machine
leader_engine.py    the same for the manager that leads now
ssh_proxy.py        the same way for any ssh: its ProxyCommand, and a docker context that uses it
"""
