#!/usr/bin/env bash
# Makes the programs in a folder load their libraries from there. Variables cannot do that, because an agent does not pass
# its own on to executors. The path leads through the link that mesos-keeper points to the current release.
# Usage: relocate.sh FOLDER
set -euo pipefail
release=/usr/lib/mesos/release

while IFS= read -r -d '' file; do
  # This fails for a file that is not a dynamically linked program or library.
  own=$(patchelf --print-rpath "$file" 2>/dev/null) || continue
  # Unlike a RUNPATH, a program's RPATH also applies to what its libraries load, unless they have a path of their own.
  if [[ -n $own || $file != "$1"/lib/* ]]; then
    patchelf --force-rpath --set-rpath "$release/lib/mesos:$release/lib" "$file"
  fi
done < <(find "$1"/{bin,lib,libexec} -type f -print0)
