---
- name: Rebalance services (`level` is an alias of `rebalance`)
  ansible.builtin.import_playbook: rebalance.yml
