---
argument_specs:
  main:
    short_description: Install the SSM agent and a loopback-only sshd, the only way to log in.
    options:
      access_bundle:
        description: Directory on the node that contains the unpacked bundle.
        type: path
        required: true
      access_ssm_agent_package:
        description: The SSM agent's .deb, already verified against the pinned checksum. Empty to skip it.
        type: str
        required: true
      access_user:
        description: Login account for operators and playbooks. It has no password and uses keys from instance metadata.
        type: str
