---
- name: Copy the SSM agent package
  ansible.builtin.copy:
    src: "{{ access_ssm_agent_package }}"
    dest: /var/tmp/amazon-ssm-agent.deb
    owner: root
    group: root
    mode: "0600"
  changed_when: false

- name: Install the SSM agent
  ansible.builtin.apt:
    deb: /var/tmp/amazon-ssm-agent.deb
    policy_rc_d: 101
    lock_timeout: 120
  when: not ansible_check_mode

- name: Remove the SSM agent package file
  ansible.builtin.file:
    path: /var/tmp/amazon-ssm-agent.deb
    state: absent
  changed_when: false

- name: Enable the SSM agent
  ansible.builtin.file:
    src: /lib/systemd/system/amazon-ssm-agent.service
    dest: /etc/systemd/system/multi-user.target.wants/amazon-ssm-agent.service
    state: link
    force: true
