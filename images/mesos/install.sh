#!/usr/bin/env bash
# Installs the files that all releases share. This is a single build step, because files deleted in a later layer still
# take up space.
# Usage: ./install.sh RELEASE...
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
export DEBIAN_FRONTEND=noninteractive
# An interrupted build is discarded anyway, so dpkg need not sync to disk.
install=(apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io)

# Extract only the parts we need from these packages: the Docker client for --containerizers=docker,mesos, pip for
# release/library.py, and jni.h. Android's copy of jni.h is a 44 KB download, whereas the JDK's is 70 MB.
parts() {
  mkdir /tmp/parts
  cd /tmp/parts
  apt-get download -qq docker.io python3-pip-whl android-libnativehelper-dev
  dpkg-deb --fsys-tarfile docker.io_*.deb | tar -x -C / ./usr/bin/docker
  dpkg-deb -x python3-pip-whl_*.deb .
  dpkg-deb -x android-libnativehelper-dev_*.deb .
}

echo "--- installing Debian's packages"
apt-get update -qq
parts &
# Dependencies of the library, the executors and tasks. Build-only packages are removed afterwards.
"${install[@]}" libapr1 libcurl3-gnutls libevent-2.1-7 libevent-pthreads-2.1-7 libsasl2-2 libsasl2-modules libsvn1 \
  ca-certificates curl python3 libarchive-tools unzip bzip2 xz-utils iproute2 net-tools libbinutils g++
wait $!

echo "--- compiling the Mesos programs"
pip() {
  python3 -m zipfile -e /tmp/parts/usr/share/python-wheels/pip-*.whl /opt/mesos-matrix/pip
  python3 -m compileall -q /opt/mesos-matrix/pip
}
"$here/jni/build.sh" /tmp/parts/usr/include/android/nativehelper /tmp/libmesos.so &
jni=$!
pip &
"$here/build.sh" /usr
wait $!
wait $jni
"$here/jni/install.sh" /tmp/libmesos.so "$@"
# mesos-keeper changes the "release" symlink to switch to another release's library.
ln -s original /usr/lib/mesos/release
ln -s release/libmesos.so release/VERSION /usr/lib/mesos/
cp -L /usr/bin/strip /opt/mesos-matrix/

apt-get purge -y -qq --auto-remove g++
apt-get clean
rm -rf /tmp/* /var/lib/apt/lists/* /var/log/apt /var/log/dpkg.log "$here"
