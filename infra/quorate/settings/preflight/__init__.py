"""Preflight checks of the settings against the account, the region and an existing VPC.

The checks are pure functions of `AccountFacts` and `VpcFacts`. A fact that could not be read produces no
finding. See docs/maintainers/aws-assumptions.md for sources.

check_account.py  runs the account and region checks; start here
check_*.py        one subject each
account_facts.py  the facts about an account; vpc_facts.py has those about a VPC
capacity.py       the instances that the settings require
findings.py       the findings, and the error that reports them
"""
