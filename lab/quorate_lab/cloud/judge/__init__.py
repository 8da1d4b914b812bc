"""Authorize each host's AWS calls against its role's IAM policies.

role_policy_judge.py  allows or denies one call
needs/                the permissions that each call requires
evaluation.py         policy evaluation logic
statements.py         policy parsing
conditions.py         condition operators
"""

from quorate_lab.cloud.judge.role_policy_judge import RolePolicyJudge

__all__ = ["RolePolicyJudge"]
