#!/bin/bash
# Does on a lab host what systemd's podman.socket does, for root and for the user $1.
set -euo pipefail
user=$1
runtime=/run/user/$(id -u "$user")

# Only /var/lib/docker is not on an overlay file system.
install -d -o "$user" "/var/lib/docker/$user"
install -d -o "$user" "/home/$user/.config" "/home/$user/.config/containers"
storage() { printf '[storage]\ndriver = "overlay"\ngraphroot = "/var/lib/docker/%s"\nrunroot = "%s"\n' "$@"; }
storage root /run/containers/storage >/etc/containers/storage.conf
storage "$user" "$runtime/containers" >"/home/$user/.config/containers/storage.conf"

# A rootless Podman's network needs the tun device, which udev opens to all users. This machine may have no udev, and
# shares its /dev with the lab, so the lab gets a node of its own.
mount -t tmpfs -o size=4k,mode=755 tmpfs /dev/net
mknod --mode 666 /dev/net/tun c 10 200

# The lab has no systemd. It may also lack cgroup controllers, and the right to raise a limit.
cat >/etc/containers/containers.conf <<END
[containers]
log_driver = "k8s-file"
pids_limit = 0
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=$(ulimit -Hu):$(ulimit -Hu)"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
END

# Mesos gives every Docker task limits. Docker drops a limit whose controller is missing, but crun fails.
if ! grep -qw memory /sys/fs/cgroup/cgroup.controllers; then
  install /dev/stdin /usr/local/bin/crun <<'END'
#!/bin/sh
for argument; do
  [ "${previous-}" != --bundle ] || sed -Ei 's/"(cpu|memory)":\{[^{}]*\}/"\1":null/g' "$argument/config.json"
  previous=$argument
done
exec /usr/bin/crun "$@"
END
  printf '[engine.runtimes]\ncrun = ["/usr/local/bin/crun"]\n' >>/etc/containers/containers.conf
fi

# Keep pulls on this host, where they fail at once.
cat >/etc/containers/registries.conf <<'END'
[[registry]]
prefix = "docker.io"
location = "127.0.0.1:9"
END

# A command enters the host's namespaces but not its cgroup, and Podman reads its own cgroup.
echo $$ >/sys/fs/cgroup/init/cgroup.procs
install -d /run/podman /run/user
install -d -o "$user" -m 700 "$runtime" "$runtime/podman"
serve="setsid podman system service --time 0"
$serve </dev/null >/var/log/podman.log 2>&1 &
su --login "$user" --command "XDG_RUNTIME_DIR=$runtime $serve </dev/null >/tmp/podman.log 2>&1 &"
for socket in /run/podman/podman.sock "$runtime/podman/podman.sock"; do
  until docker --host "unix://$socket" version >/dev/null 2>&1; do
    if ((SECONDS > 100)); then cat /var/log/podman.log /tmp/podman.log >&2 && exit 1; fi
    sleep 0.5
  done
done
chown "$user" /run/podman/podman.sock
ln -s /run/podman/podman.sock /run/docker.sock
