---
- name: Replace one manager or worker
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Launch a successor, then remove the node
      quorate_request:
        kind: replace
        nodes: "{{ [node] if node is defined else nodes | default(omit) }}"
        cluster: "{{ cluster | default(omit) }}"
        region: "{{ region | default(omit) }}"
        seconds: "{{ seconds | default(omit) }}"
        interrupt: "{{ interrupt | default(omit) }}"
        force: "{{ force | default(omit) }}"
        bake_seconds: "{{ bake_seconds | default(omit) }}"
        resume: "{{ resume | default(omit) }}"
        delete_volumes: "{{ delete_volumes | default(omit) }}"
        delete_all_volumes: "{{ delete_all_volumes | default(omit) }}"
