---
# SSH connects through Session Manager. `quorate cluster proxy` creates the key and has AWS authorize it.
ansible_user: admin
ansible_ssh_private_key_file: "{{ lookup('env', 'HOME') }}/.ssh/quorate/key"
ansible_ssh_common_args: "-o IdentitiesOnly=yes -o {{ ('ProxyCommand=' ~ quorate_proxy) | quote }}"
# SSH runs this in a shell, so the cluster name is not part of it: the proxy inherits QUORATE_CLUSTER.
quorate_proxy: >-
  {{ ansible_playbook_python | quote | replace('%', '%%') }} -P -m quorate cluster proxy %h
  --region {{ placement.region | quote }}
