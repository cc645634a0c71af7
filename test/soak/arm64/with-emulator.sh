#!/bin/bash
# Runs a command in a user namespace in which QEMU runs the programs of another processor. The format is registered for
# that namespace only, which needs Linux 6.7 and root. The command has no network.
# Usage: with-emulator.sh FOLDER_OF_QEMU_USER_STATIC PROCESSOR COMMAND...
set -euo pipefail

if [ "$1" != --inside ]; then
  outer=$$
  # Only a process outside the namespace may map more than one user.
  (
    while [ "$(readlink /proc/$outer/ns/user)" = "$(readlink /proc/self/ns/user)" ]; do sleep 0.02; done
    for map in gid_map uid_map; do echo "0 0 65536" >/proc/$outer/$map; done
  ) &
  # The second exec gives the mapped root its capabilities.
  exec unshare --user bash -c 'until grep -q . /proc/self/uid_map; do sleep 0.02; done; exec "$@"' bash \
    unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" --inside "$@"
fi

qemu=$2 processor=$3
shift 3
# In the initial user namespace, the format would apply to the whole machine.
read -r _ _ users </proc/self/uid_map
[ "$users" = 65536 ]
mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc
sed "s|:/usr/|:$qemu/usr/|" "$qemu/usr/lib/binfmt.d/qemu-$processor.conf" >/proc/sys/fs/binfmt_misc/register
exec "$@"
