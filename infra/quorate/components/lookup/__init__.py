"""Reads and checks that run before any resource is declared.

stack_settings.py  load and check the settings; start here
invokes.py         the AWS lookups that the others use
preflight.py       run the preflight, on the facts from account.py and vpc.py
deployed_stack.py  read the deployed cluster for the change guard
records.py         what the change guard remembers between updates
inputs.py          resolve the Outputs among the arguments

Each other module reads or checks the subject that it is named after.
"""
