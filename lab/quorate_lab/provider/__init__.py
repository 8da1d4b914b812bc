"""The subset of the Pulumi AWS provider that the lab needs. It connects only to the local cloud.

provider.py       check, diff, create, read, update and delete
rows/             resource type definitions
schema.py         property validation and comparison
functions.py      provider functions (data sources)
configuration.py  endpoint verification
plugin.py         the plugin for the Pulumi CLI
"""
