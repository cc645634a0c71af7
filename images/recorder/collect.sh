#!/usr/bin/env bash
# Copies tcpdump, Perl and the libraries that they load into a folder. Usage: ./collect.sh FOLDER
set -euo pipefail
root=$1
source /packages.sh
wanted=(tcpdump libpcap0.8 libdbus-1-3 libssl3)
update_lists
download "${wanted[@]}"
unpack / "${wanted[@]}"
clean_up
# This fails if a library is missing.
tcpdump --version
mkdir -p "$root/opt/mesos-matrix"
# Keep tcpdump out of /usr/bin, where a host's AppArmor profile for its own tcpdump could apply to it.
cp /usr/bin/tcpdump "$root/opt/mesos-matrix/"
mapfile -t libraries < <(ldd /usr/bin/tcpdump /usr/bin/perl | grep -o '/[^ ]*\.so[^ ]*' | sort -u)
cp --parents --dereference --recursive /usr/bin/perl /usr/lib/*/perl-base /etc/passwd /etc/group "${libraries[@]}" "$root"
rm -r "$root"/usr/lib/*/perl-base/unicore
