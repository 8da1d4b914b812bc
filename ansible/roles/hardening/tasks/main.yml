---
- name: Install the base system packages
  ansible.builtin.apt:
    name: [systemd-resolved, systemd-timesyncd, nftables, cloud-guest-utils, fdisk, libnss-myhostname]
    install_recommends: false
    policy_rc_d: 101
    lock_timeout: 120

# A restarted sshd would read its new configuration and listen only on loopback, which locks out the build.
- name: Apply security updates
  ansible.builtin.apt:
    upgrade: dist
    policy_rc_d: 101
    lock_timeout: 120

- name: Remove packages that run at boot or interfere with Quorate
  ansible.builtin.apt:
    name: "{{ hardening_unwanted }}"
    state: absent
    purge: true
    autoremove: true
    lock_timeout: 120

# Debian 13 ships about 100 of these, mostly for desktop programs, and the boot waits until all are loaded.
# Docker loads its own profile for containers.
- name: Find AppArmor profiles that enforce nothing
  ansible.builtin.find:
    paths: /etc/apparmor.d
    contains: "^profile .*flags=.*(unconfined|complain)"
  register: hardening_profiles

- name: Remove those profiles
  ansible.builtin.command:
    argv: "{{ ['rm', '--'] + hardening_profiles.files | map(attribute='path') | list }}"
  when: hardening_profiles.matched > 0
  changed_when: true

- name: Install the hardening configuration
  ansible.builtin.unarchive:
    src: "{{ hardening_bundle }}/rootfs/hardening.tar"
    dest: /
    owner: root
    group: root
    remote_src: true

- name: Mask unwanted units
  ansible.builtin.file:
    src: /dev/null
    dest: "/etc/systemd/system/{{ item }}"
    state: link
    force: true
  loop: "{{ hardening_masked }}"

- name: Enable the system units
  ansible.builtin.file:
    src: "/{{ item.folder | default('lib/systemd/system') }}/{{ item.unit }}"
    dest: "/etc/systemd/system/{{ item.wanted_by }}.wants/{{ item.unit }}"
    state: link
    force: true
  loop:
    - { unit: systemd-networkd.service, wanted_by: multi-user.target }
    - { unit: systemd-networkd-wait-online.service, wanted_by: network-online.target }
    - { unit: systemd-resolved.service, wanted_by: multi-user.target }
    - { unit: systemd-timesyncd.service, wanted_by: sysinit.target }
    - { unit: nftables.service, wanted_by: sysinit.target }
    - { unit: quorate-grow-root.service, wanted_by: multi-user.target, folder: usr/lib/systemd/system }
  loop_control:
    label: "{{ item.unit }}"

- name: Use the VPC's DNS resolver
  ansible.builtin.file:
    src: /run/systemd/resolve/resolv.conf
    dest: /etc/resolv.conf
    state: link
    force: true
