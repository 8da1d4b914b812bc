---
- name: Check cluster health
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the cluster status
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - -P
          - -m
          - quorate
          - cluster
          - status
          - --cluster={{ cluster | default('') }}
          - --region={{ region | default('') }}
        expand_argument_vars: false
        # Look for the project where Ansible was started, not next to this playbook.
        chdir: "{{ lookup('env', 'PWD') | default(omit, true) }}"
      register: state
      changed_when: false
      failed_when: false
      check_mode: false

    - name: Show the status
      ansible.builtin.debug:
        msg: "{{ state.stdout_lines }}"

    - name: Verify that the cluster is healthy
      ansible.builtin.assert:
        that: state.rc == 0
        fail_msg: "{{ state.stderr }}"
        quiet: true
