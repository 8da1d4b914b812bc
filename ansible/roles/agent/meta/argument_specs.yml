---
argument_specs:
  main:
    short_description: Install the agent read-only in /opt/quorate, with its systemd units.
    options:
      agent_bundle:
        description: Directory on the node that contains the unpacked bundle.
        type: path
        required: true
      agent_digest:
        description: The bundle's SHA-256. Installation is skipped if this bundle is already installed.
        type: str
        required: true
      agent_role:
        description: The node's role. Only managers run the steward.
        choices: [manager, worker]
        required: true
