"""IAM roles, KMS keys and their policies."""
