"""Operate a running cluster through AWS APIs, and SSH over Session Manager.

access/            shell and Docker access through Session Manager
drill/             cut off a zone and measure the effect
ingress/           compare load balancers with published ports
logs/              read the output of tasks
managers/          replace managers
pools/             scale and roll worker pools
recover/           restore a lost quorum from a surviving manager
restore/           restore a backup
verify/            test the cluster with probes
volumes/           operate durable volumes
find_cluster.py    select the cluster and region
request_table.py   read and write the cluster's DynamoDB items
follow.py          submit a request and wait for its result
playbook_task.py   the implementation of the `quorate_request` Ansible action
deploy_task.py     its deployment of a stack; task_result.py words its results
run_playbook.py    run a playbook with ansible-runner
latencies.py       round-trip times between zones
record_scaling.py  record autoscaling reports to a file

Each other module reads or explains one kind of state, such as alarms.py or node_overview.py.
"""
