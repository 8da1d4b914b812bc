"""A worker pool for tests of configuration changes."""

WEB = {"name": "web", "min": 0, "max": 3, "instance_types": ["t3.small"]}
