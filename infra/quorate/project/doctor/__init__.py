"""Check what a cluster needs before anything is built.

diagnose.py       which checks apply to the working directory
check.py          the result of one check
tools.py          programs and their versions; build_tools.py checks Docker's plugins
lab_host.py       what the lab needs on this machine
project_files.py  the stack's configuration, the requirement and the image variables
program.py        the Quorate that Pulumi runs
stack_keys.py     duplicate, misplaced and misspelt keys in the stack file
free_plan.py      instance types and databases that the free plan refuses
account.py        credentials, the preflight and the build instance's network
account_facts.py  the preflight's facts about the account, read with boto3 instead of Pulumi
vpc_facts.py      the same for an existing VPC
domains.py        the preflight's domain checks
"""
