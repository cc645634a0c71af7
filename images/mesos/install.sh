#!/usr/bin/env bash
# Installs the files that all releases share. This is a single build step, because files deleted in a later layer still
# take up space.
# Usage: ./install.sh RELEASE...
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
export DEBIAN_FRONTEND=noninteractive
# An interrupted build is discarded anyway, so dpkg need not sync to disk.
install=(apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io)
# On an engine that emulates x86-64, Dockerfile.cross has compiled the programs, and only strip is needed.
compiled=$here/compiled.tar
if [ -e "$compiled" ]; then tools=binutils-x86-64-linux-gnu; else tools=g++; fi

# Extract only the Docker client, for --containerizers=docker,mesos. The other two packages are for compile.sh.
parts() {
  mkdir /tmp/parts
  cd /tmp/parts
  apt-get download -qq docker.io python3-pip-whl android-libnativehelper-dev
  dpkg-deb --fsys-tarfile docker.io_*.deb | tar -x -C / ./usr/bin/docker
}

echo "--- installing Debian's packages"
apt-get update -qq
parts &
# Dependencies of the library, the executors and tasks. Build-only packages are removed afterwards.
"${install[@]}" libapr1 libcurl3-gnutls libevent-2.1-7 libevent-pthreads-2.1-7 libsasl2-2 libsasl2-modules libsvn1 \
  ca-certificates curl python3 libarchive-tools unzip bzip2 xz-utils iproute2 net-tools libbinutils "$tools"
wait $!

if [ -e "$compiled" ]; then tar -x -C / -f "$compiled"; else "$here/compile.sh" "" /tmp/parts; fi
"$here/jni/install.sh" "$@"
# mesos-keeper changes the "release" symlink to switch to another release's library.
ln -s original /usr/lib/mesos/release
ln -s release/libmesos.so release/VERSION /usr/lib/mesos/
cp -L /usr/bin/x86_64-linux-gnu-strip /opt/mesos-matrix/strip

apt-get purge -y -qq --auto-remove "$tools"
apt-get clean
rm -rf /tmp/* /var/lib/apt/lists/* /var/log/apt /var/log/dpkg.log "$here"
