---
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

# Debian replaces a build with a rebuild that has a suffix such as +b1. If no build matches, apt reports the
# error.
- name: Install Docker Engine and its confinement tools
  vars:
    engine_pattern: "[|] +({{ engine_version | regex_escape }}(?:[+]b[0-9]+)?) [|]"
    engine_builds: "{{ engine_offered.stdout | regex_findall(engine_pattern) + [engine_version] }}"
  ansible.builtin.apt:
    name:
      - "{{ engine_package }}={{ engine_builds[0] }}"
      - apparmor
      - ca-certificates
    install_recommends: false
    allow_downgrade: true
    policy_rc_d: 101
    dpkg_options: force-confdef,force-confold,force-unsafe-io
    lock_timeout: 120

- name: Hold the Docker Engine version
  ansible.builtin.dpkg_selections:
    name: "{{ engine_package }}"
    selection: hold
  when: not ansible_check_mode
