# shellcheck shell=bash
# Receives files on standard input, runs the one named run.sh, and prints the files that it has written to out/.
# In both directions, a file is one line: its name, a space, and its content in base64.
set -euo pipefail
mkdir -p /job/out
cd /job
# The shell reads a pipe byte by byte, but a file in blocks.
cat >input
while read -r name content; do base64 -d <<<"$content" >"$name"; done <input
# The caller times out sooner. This limit removes the container if the caller was killed.
timeout 1900 bash run.sh >&2
cd out
for name in *; do
  printf '%s ' "$name"
  base64 -w 0 "$name"
  echo
done
