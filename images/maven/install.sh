#!/usr/bin/env bash
# Unpacks Maven and its Java libraries. Installing it would add a second Java, because dpkg does not know the image's.
set -euo pipefail
source /opt/maven/packages.sh
update_lists
libraries=$("${apt[@]}" install --simulate --no-install-recommends maven | sed -n 's/^Inst \(lib[^ ]*-java\) .*/\1/p')
mapfile -t wanted <<<"$libraries"
wanted+=(maven ca-certificates-java)
download "${wanted[@]}"
unpack / "${wanted[@]}"
clean_up
