"""Operate a running cluster: the work of `quorate cluster`, except for its deployments.

status/            read and explain its state: nodes, services, alarms, events and images
read_status.py     collect all of that for `quorate cluster status`
playbooks/         run the Ansible playbooks, and the task that they share
pools/             scale and roll worker pools
managers/          replace managers
unattended/        upgrade from a scheduler, and roll back a faulty image
volumes/           operate durable volumes
ingress/           compare load balancers with published ports
advise/            recommend and apply task sizes
verify/            test the cluster with probes
drill/             cut off a zone and measure the effect
recover/           regain a lost quorum from a surviving manager
restore/           restore a backup; backups.py requests and lists them
run_job.py         run a scheduled job on request
record_scaling.py  record autoscaling reports to a file
"""
