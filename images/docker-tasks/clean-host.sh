# Removes what a stopped agent left behind on its host. Runs in a container that sees the host's processes and cgroups.
# $1 is the agent's cgroup root. If the agent used shared mounts, its work_dir is a shared mount at /work_dir.
set -u
root=$1
case $root in
*/*) exit 2 ;;
mesos-matrix-?*) ;;
*) exit 2 ;;
esac

# Lists the agent's cgroups, children first. The first pattern is for cgroup v2, and the second is for cgroup v1.
cgroups() {
  find /sys/fs/cgroup/"$root" /sys/fs/cgroup/*/"$root" -depth -type d 2>/dev/null
}

# Kill any remaining tasks. A task outlives the agent's container if an isolator moved it out of the container's
# cgroups.
tries=0
while [ -n "$(cgroups)" ] && [ $((tries += 1)) -le 100 ]; do
  cgroups | while read -r cgroup; do
    while read -r pid; do [ "$pid" -le 1 ] || kill -9 "$pid"; done <"$cgroup/cgroup.procs"
    [ ! -e "$cgroup/freezer.state" ] || echo THAWED >"$cgroup/freezer.state"
    rmdir "$cgroup"
  done 2>/dev/null
  [ -z "$(cgroups)" ] || sleep 0.1
done

# Lists the mounts under /work_dir. The mount table escapes a space as \040, so sed converts the escapes for printf %b.
mounts() {
  cut -d ' ' -f 5 /proc/self/mountinfo | grep '^/work_dir/' | sort -r | sed 's/\\/\\0/g'
}

mounts | while read -r target; do
  umount -l "$(printf '%b' "$target")" 2>/dev/null
done

left=$(cgroups; mounts)
[ -z "$left" ] || {
  echo "cannot remove $(echo "$left" | head -n 1)" >&2
  exit 1
}
