"""Check, request and follow a restore, with the permissions of the recovery policy."""
