#!/bin/bash
# Starts a step of action.yml on Node 20 or newer. PATH stays as it is, because the user's test may need an older Node.
set -euo pipefail
here=$(dirname "$0")
for node in "$here"/../../../node_modules/node-linux-*/bin/node node "${RUNNER_TOOL_CACHE-}"/node/*/*/bin/node; do
  if [[ $("$node" --version 2>/dev/null) =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= 20)); then
    # A single stream keeps all output between the lines that stop and resume workflow commands.
    exec "$node" "$here/main.js" "$@" 2>&1
  fi
done
echo "::error title=mesos-matrix::this runner has no Node 20 or newer%0Aadd actions/setup-node before this step"
exit 3
