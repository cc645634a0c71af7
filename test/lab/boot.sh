#!/bin/bash
# PID 1 of a lab host, in its own namespaces. It switches its root to LAB_ROOT and starts the usual services.
# Environment: LAB_NAME hostname, LAB_ROOT its file system, LAB_CGROUP (optional) a group of cgroup v2 that becomes
# the root of its only hierarchy.
set -euo pipefail
if [ -n "${LAB_CGROUP-}" ] && [ "${1-}" != entered ]; then
  mkdir -p "$LAB_CGROUP"
  echo 0 >"$LAB_CGROUP/cgroup.procs"
  exec unshare --cgroup bash "$0" entered
fi
hostname "$LAB_NAME"
cd "$LAB_ROOT"
mkdir -p old
pivot_root . old
cd /
mount -t proc proc /proc
if [ -n "${LAB_CGROUP-}" ]; then
  mount -t sysfs sysfs /sys
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  # A cgroup can delegate its controllers only if it has no processes of its own.
  mkdir -p /sys/fs/cgroup/init
  echo 0 >/sys/fs/cgroup/init/cgroup.procs
  for controller in $(</sys/fs/cgroup/cgroup.controllers); do
    echo "+$controller" >/sys/fs/cgroup/cgroup.subtree_control
  done
else
  mount --rbind /old/sys /sys
fi
# runc takes the first cgroup mounts in the table, so a container's copies must come after /sys, as on a real host.
mount --move /var/lib/docker /mnt
mount --move /mnt /var/lib/docker
mount --rbind /old/dev /dev
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /tmp
umount -l /old
rmdir /old
# Make mounts shared, as systemd does.
[ -z "${LAB_CGROUP-}" ] || mount --make-rshared /
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
# A real boot starts without firewall rules, but here the network namespace outlives the machine.
if [ -x /usr/sbin/iptables-restore ]; then
  for table in filter nat mangle raw; do printf '*%s\nCOMMIT\n' "$table"; done | iptables-restore
fi
mkdir -p /run/sshd
/usr/sbin/sshd -E /var/log/sshd.log
if [ -x /usr/sbin/dockerd ]; then
  dockerd >/var/log/dockerd.log 2>&1 &
fi
if [ -x /etc/rc.local ]; then
  /etc/rc.local >>/var/log/rc.local.log 2>&1 &
fi
trap 'exit 0' TERM
echo up
# Like a real server, the host stays up if one of its services exits.
sleep infinity &
wait $!
