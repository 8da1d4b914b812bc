#!/bin/sh
# Remove the build's identity, keys and logs from the disk. Only the shutdown may run after this script.
# Argument: the account that the build logged in with.
set -eu
build_user=$1

# Stop the random seed unit before deleting the seed, because stopping it writes the file.
systemctl stop docker.socket docker containerd systemd-random-seed 2>/dev/null || true
# The SSM agent's package starts it, and it would write its state again.
systemctl stop amazon-ssm-agent 2>/dev/null || true
# Keep the journal in memory from now on, including during shutdown. A stopped journald would be restarted.
journalctl --relinquish-var 2>/dev/null || true
apt-get clean
rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/debconf/*-old /var/lib/dpkg/*-old
rm -rf /var/lib/docker /var/lib/containerd /etc/docker/key.json
rm -rf /var/lib/cloud /etc/cloud /etc/netplan
rm -rf /root/.ansible /root/.cache /root/.ssh /root/.bash_history
home=$(getent passwd "$build_user" | cut -d: -f6)
rm -rf "$home/.ansible" "$home/.cache" "$home/.ssh" "$home/.bash_history" "$home/.sudo_as_admin_successful"
rm -f /etc/ssh/ssh_host_* /var/lib/systemd/random-seed /var/lib/systemd/credential.secret /var/lib/dbus/machine-id
rm -f /etc/sudoers.d/90-cloud-init-users /etc/systemd/network/10-build.network
rm -rf /var/lib/amazon /var/log/amazon /var/lib/systemd/timesync /var/lib/systemd/network
find /var/log -type f -delete
rm -rf /var/log/journal/*
find /tmp /var/tmp -mindepth 1 -delete 2>/dev/null || true
: >/etc/machine-id
rm -f /etc/hostname
echo localhost >/etc/hostname
# dpkg has already updated the linker cache, users and journal catalog, so the first boot need not.
[ ! -x /lib/systemd/systemd-update-done ] || /lib/systemd/systemd-update-done
fstrim -a 2>/dev/null || true
sync
