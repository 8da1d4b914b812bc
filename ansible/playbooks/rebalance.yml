---
- name: Rebalance services
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Spread tasks evenly across zones and nodes
      quorate_request:
        kind: level
        services: "{{ services | default(omit) }}"
        cluster: "{{ cluster | default(omit) }}"
        region: "{{ region | default(omit) }}"
        seconds: "{{ seconds | default(omit) }}"
      register: asked

    - name: Show the forecast for each service
      ansible.builtin.debug:
        var: asked.forecast.services
      when: ansible_check_mode
