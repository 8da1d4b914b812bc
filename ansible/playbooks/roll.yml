---
- name: Replace the outdated nodes of a worker pool
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Launch replacements, then drain and terminate the old nodes
      quorate_request:
        kind: roll
        pool: "{{ pool | default(omit) }}"
        cluster: "{{ cluster | default(omit) }}"
        region: "{{ region | default(omit) }}"
        seconds: "{{ seconds | default(omit) }}"
        interrupt: "{{ interrupt | default(omit) }}"
        surge: "{{ surge | default(omit) }}"
        bake_seconds: "{{ bake_seconds | default(omit) }}"
        most: "{{ most | default(omit) }}"
        resume: "{{ resume | default(omit) }}"
        window: "{{ window | default(omit) }}"
        only: "{{ only | default(omit) }}"
        force: "{{ force | default(omit) }}"
        delete_volumes: "{{ delete_volumes | default(omit) }}"
        delete_all_volumes: "{{ delete_all_volumes | default(omit) }}"
