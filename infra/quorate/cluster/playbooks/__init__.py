"""Run the Ansible playbooks, and implement their `quorate_request` action.

dispatch.py       decide whether a command needs its playbook
run_playbook.py   run a playbook with ansible-runner
playbook_task.py  the action: check a task's options, and choose one of the tasks below
request_task.py   submit a request, such as a drain, to the steward and wait for its answer
pool_task.py      scale or roll a worker pool
replace_task.py   replace one node, or every outdated manager
upgrade_task.py   roll the managers and then every pool
deploy_task.py    deploy a stack
operation.py      the request and the options that a task receives
task_result.py    a task's result, worded for a play
"""
