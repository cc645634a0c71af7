#!/bin/bash
# PID 1 of the arm64 virtual machine. Its packages were only unpacked, so this does what their scripts would have done.
set -eu
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev || true
mkdir -p /dev/pts /dev/shm
mount -t devpts devpts /dev/pts
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mount --make-rshared /
ln -sf iptables-nft /usr/sbin/iptables
modprobe --all virtio_pci virtio_net binfmt_misc overlay
mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc
ip link set lo up
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
ip route add default via 10.0.2.2
# The engine would give up on a containerd of its own after 15 seconds, which a busy machine exceeds.
containerd --log-level warn &
until [ -S /run/containerd/containerd.sock ]; do sleep 2; done
# Without --tls=false, the engine waits 15 seconds to draw attention to its open port.
dockerd --containerd /run/containerd/containerd.sock --host unix:///run/docker.sock --host tcp://10.0.2.15:2375 \
  --tls=false &
# As PID 1, the shell also reaps orphans while it waits.
wait $!
