---
- name: Undrain nodes
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Make the nodes schedulable
      quorate_request:
        kind: undrain
        nodes: "{{ nodes | default(node) | default(query('ansible.builtin.inventory_hostnames', pattern)) | default(omit) }}"
        cluster: "{{ cluster | default(omit) }}"
        region: "{{ region | default(omit) }}"
        seconds: "{{ seconds | default(omit) }}"
