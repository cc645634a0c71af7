#!/bin/bash
# Holds the network and mount namespaces of an OwnEngine and runs dockerd in them, until its standard input closes.
# Arguments are passed to dockerd. The input lines "stop" and "start" stop and start it; each is echoed when done.
set -euo pipefail
mount -t tmpfs tmpfs /run
mkdir -p /run/user/1000
ip link set lo up
start() {
  # Run dockerd in its own PID namespace, so that containerd and all containers exit with it.
  unshare --pid --fork --kill-child --mount-proc dockerd "$@" </dev/null >&2 &
  engine=$!
}
start "$@"
trap '[ -z "$engine" ] || { kill -KILL $engine; wait $engine; }' EXIT
echo up
while read -r command; do
  if [ "$command" = start ]; then
    start "$@"
  else
    # unshare does not forward signals, so signal its only child.
    kill -TERM $(<"/proc/$engine/task/$engine/children")
    wait $engine || true
    engine=
  fi
  echo "$command"
done
