---
argument_specs:
  main:
    short_description: Configure the kernel, time, network and disk, and disable automatic updates and reboots.
    options:
      hardening_bundle:
        description: Directory on the node that contains the unpacked bundle.
        type: path
        required: true
