---
# Lists the nodes of QUORATE_CLUSTER in AWS_REGION by hostname.
plugin: amazon.aws.aws_ec2
regions:
  - "{{ lookup('env', 'AWS_REGION') or lookup('env', 'AWS_DEFAULT_REGION', default=undef()) }}"
filters:
  tag:quorate:cluster: "{{ lookup('env', 'QUORATE_CLUSTER', default=undef()) }}"
hostnames:
  - private-dns-name | split('.') | first
strict: true
compose:
  # The SSH settings are in group_vars/aws_ec2.yml.
  ansible_host: instance_id
  zone_id: lookup('quorate_zone_ids', placement.region)[placement.availability_zone]
keyed_groups:
  - prefix: role
    key: tags['quorate:role']
  - prefix: pool
    key: tags['quorate:pool'] | default([])
  - prefix: slot
    key: tags['quorate:slot'] | default([])
  - prefix: zone
    key: zone_id
  - prefix: state
    key: state.name
