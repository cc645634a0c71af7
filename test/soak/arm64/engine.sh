#!/bin/bash
# Runs a Docker engine in the namespaces of with-emulator.sh, until standard input closes. Usage: engine.sh FOLDER
set -euo pipefail
mount -t tmpfs tmpfs /run
ip link set lo up
dockerd --data-root "$1/data" --host "unix://$1/docker.sock" </dev/null >"$1/log" 2>&1 &
echo up
cat >/dev/null
