"""Run the Ansible playbooks, and implement their `quorate_request` action.

run_playbook.py   run a playbook with ansible-runner
playbook_task.py  the action: submit a request to the steward, and wait for its result
deploy_task.py    its deployment of a stack
task_result.py    its result, worded for a play
"""
