"""`quorate cluster`: one module per subcommand, registered in `main`.

`exec` is execute.py, and `run` is run_job.py. These are not subcommands:

common.py          the options that select a cluster
playbook.py        the options and results of the subcommands that run Ansible
access.py          what the subcommands that connect to a node share
adjustment.py      restart and scale services; stack_services.py does so by their names in the swarm
deploy_mask.py     hide secrets in what `deploy` quotes from tasks
unattended.py      `upgrade --unattended`
render/            format reports; cluster_state.py decides the verdict of `status`
"""
