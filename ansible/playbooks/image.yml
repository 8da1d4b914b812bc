---
- name: Build a node image
  hosts: all
  become: true
  vars:
    image_folder: /var/tmp/quorate-bundle
    engine_bundle: "{{ image_folder }}"
    agent_bundle: "{{ image_folder }}"
    access_bundle: "{{ image_folder }}"
    hardening_bundle: "{{ image_folder }}"
    agent_role: "{{ image_role }}"
    agent_digest: "{{ lookup('ansible.builtin.file', image_bundle + '.sha256') | trim }}"

  pre_tasks:
    - name: Update the package lists
      ansible.builtin.apt:
        update_cache: true
        lock_timeout: 120
      check_mode: false
      changed_when: false

    - name: Create the bundle directory
      ansible.builtin.file:
        path: "{{ image_folder }}"
        state: directory
        owner: root
        group: root
        mode: "0700"
      check_mode: false
      changed_when: false

    - name: Unpack the bundle
      ansible.builtin.unarchive:
        src: "{{ image_bundle }}"
        dest: "{{ image_folder }}"
        owner: root
        group: root
      check_mode: false
      changed_when: false

  roles:
    - role: engine
    - role: agent
    - role: access
    - role: hardening

  tasks:
    - name: Run the project's own tasks
      ansible.builtin.include_tasks: "{{ image_tasks }}"
      when: image_tasks | default('') | length > 0

  post_tasks:
    - name: Remove the bundle
      ansible.builtin.file:
        path: "{{ image_folder }}"
        state: absent
      check_mode: false
      changed_when: false
