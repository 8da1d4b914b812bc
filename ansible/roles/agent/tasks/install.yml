---
- name: Install the agent offline and verify its hashes
  ansible.builtin.script:
    cmd: install.sh {{ agent_role }}
    chdir: "{{ agent_bundle }}"
  register: agent_install
  changed_when: agent_install.rc == 0
  when: not ansible_check_mode

- name: Record the installed bundle
  ansible.builtin.copy:
    dest: /opt/quorate/bundle.sha256
    content: "{{ agent_digest }}\n"
    owner: root
    group: root
    mode: "0444"
  when: not ansible_check_mode
