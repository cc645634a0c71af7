#!/usr/bin/env bash
# Copies the Mesos of this image into a folder that is laid out like an install prefix, with every library but glibc.
# Usage: collect.sh FOLDER
set -euo pipefail
to=$1
mkdir -p "$to"/{bin,etc/cni/net.d,lib,libexec/mesos,share/mesos/webui}
originals=()

# A cluster's masters and agents may come from different builds, so one of the two programs is enough.
for name in mesos-master mesos-agent; do
  program=$(command -v "$name") || continue
  program=$(readlink -f "$program")
  prefix=$(dirname "$(dirname "$program")")
  cp "$program" "$to/bin/$name"
  originals+=("$program")
done
for part in libexec/mesos share/mesos lib/mesos; do
  [ -d "$prefix/$part" ] || continue
  mkdir -p "$to/$part"
  while IFS= read -r -d '' file; do
    install -D "$file" "$to/${file#"$prefix"/}"
    [[ $part == share/* ]] || originals+=("$file")
  done < <(find -L "$prefix/$part" -type f -print0)
done

# glibc has to match the container's loader.
glibc='^(ld-linux.*|lib(c|m|mvec|dl|pthread|rt|resolv|util|anl|nss_.*))\.so'
for file in "${originals[@]}"; do
  LD_LIBRARY_PATH=$prefix/lib/mesos ldd "$file" 2>/dev/null || true
done | awk '$2 == "=>" && $3 ~ /^\// { print $1, $3 }' | sort -u | while read -r name file; do
  [[ $name =~ $glibc || -e $to/lib/mesos/$name ]] || cp -L "$file" "$to/lib/$name"
done
chmod -R a+rX "$to"
