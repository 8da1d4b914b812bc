"""A subset of the Pulumi AWS provider for the lab. It connects only to the simulated AWS.

provider.py       check, diff, create, read, update and delete
rows/             resource type definitions
schema.py         property validation and comparison
functions.py      provider functions (data sources)
configuration.py  endpoint verification
plugin.py         the plugin for the Pulumi CLI
"""
