---
- name: Resize a worker pool
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Launch nodes, or drain and terminate them
      quorate_request:
        kind: scale
        pool: "{{ pool | default(omit) }}"
        size: "{{ size | default(omit) }}"
        cluster: "{{ cluster | default(omit) }}"
        region: "{{ region | default(omit) }}"
        seconds: "{{ seconds | default(omit) }}"
        interrupt: "{{ interrupt | default(omit) }}"
        accept_exposure: "{{ accept_exposure | default(omit) }}"
        hold_seconds: "{{ hold_seconds | default(omit) }}"
        delete_volumes: "{{ delete_volumes | default(omit) }}"
        delete_all_volumes: "{{ delete_all_volumes | default(omit) }}"
      register: asked

    - name: Move tasks onto the new nodes
      quorate_request:
        kind: level
        cluster: "{{ cluster | default(omit) }}"
        region: "{{ region | default(omit) }}"
        seconds: "{{ seconds | default(omit) }}"
      when: rebalance | default(level) | default(false) | bool and not ansible_check_mode

    - name: Show the forecast for each service
      ansible.builtin.debug:
        var: asked.forecast.services
      when: ansible_check_mode
