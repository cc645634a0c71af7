#!/bin/bash
# Starts a step of action.yml on Node 26. actions/setup-node is no help: it changes PATH for the rest of the job, and
# the user's test may need an older Node.
set -euo pipefail
own=$RUNNER_TEMP/mesos-matrix-node

find_node() {
  for node in node "${RUNNER_TOOL_CACHE-}"/node/*/*/bin/node "$own"/bin/node; do
    [[ $("$node" --version 2>/dev/null) =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= 26)) && return
  done
  return 1
}

# The final rename keeps an interrupted download from being used.
download_node() (
  release=${NODEJS_ORG_MIRROR:-https://nodejs.org/dist}/latest-v26.x
  cpu=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
  get() { curl --fail --silent --show-error --location --retry 2 --max-time 300 "$release/$1"; }
  echo "downloading Node 26 for mesos-matrix"
  cd "$(mktemp -d "$own.XXXXXX")" &&
    get SHASUMS256.txt | grep -- "-linux-$cpu.tar.gz$" >checksum &&
    read -r _ archive <checksum &&
    get "$archive" >"$archive" &&
    sha256sum --check --quiet checksum &&
    tar -xzf "$archive" &&
    mv -T "${archive%.tar.gz}" "$own" &&
    "$own/bin/node" --version
)

if ! find_node && ! { download_node && find_node; }; then
  echo "::error title=mesos-matrix::this runner has no Node 26, and cannot download one that runs here%0Aadd actions/setup-node with node-version 26, before any step that selects your test's Node"
  exit 3
fi
# A single stream keeps all output between the lines that stop and resume workflow commands.
exec "$node" "$(dirname "$0")/main.js" "$@" 2>&1
