"""Node access settings shared by the operator policy, the CLI and the image."""

LOGIN_USER = "admin"
"""The only account that can log in over SSH."""
SSH_DOCUMENT = "AWS-StartSSHSession"
"""The SSM document that connects a session to a port on the node's loopback interface."""
SSH_PORT = 22
