---
- name: Identify the Debian release
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution]
  when: ansible_facts.distribution_release is undefined

- name: Set up Docker's repository
  ansible.builtin.include_tasks: repository.yml
  when: engine_source == "docker"

- name: Configure Docker Engine
  ansible.builtin.unarchive:
    src: "{{ engine_bundle }}/rootfs/engine.tar"
    dest: /
    owner: root
    group: root
    remote_src: true

- name: List the available Docker Engine builds, newest first
  ansible.builtin.command:
    argv: [apt-cache, madison, "{{ engine_package }}"]
  register: engine_offered
  check_mode: false
  changed_when: false

# Routed tasks mount BusyBox as their health check. An engine label in daemon.json announces it.
- name: Install Docker Engine, its confinement tools and the port probe
  ansible.builtin.apt:
    name: "{{ engine_pins + ['apparmor', 'busybox-static', 'ca-certificates'] }}"
    install_recommends: false
    allow_downgrade: true
    policy_rc_d: 101
    dpkg_options: force-confdef,force-confold,force-unsafe-io
    lock_timeout: 120

- name: Hold the pinned versions
  ansible.builtin.dpkg_selections:
    name: "{{ item | split('=') | first }}"
    selection: hold
  loop: "{{ engine_pins }}"
  when: not ansible_check_mode
