#!/usr/bin/env bash
# Installs the files that all releases share. This is a single build step, because files deleted in a later layer still
# take up space.
# Usage: ./install.sh RELEASE...
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
source "$here/packages.sh"
export DEBIAN_FRONTEND=noninteractive
# On an engine that emulates x86-64, Dockerfile.cross has compiled the programs, and only strip is needed.
compiled=$here/compiled.tar
tools=/tmp/tools
compiler=(g++-12 cpp-12 libgcc-12-dev libstdc++-12-dev libc6-dev linux-libc-dev libc6 libgcc-s1 libstdc++6
  libbinutils libctf0 libisl23 libjansson4 libmpc3 libmpfr6)
if [ -e "$compiled" ]; then compiler=(); fi

# The compiler runs from a folder of its own, so it can work while apt installs the rest, and need not be removed.
compile() {
  unpack "$tools" binutils-x86-64-linux-gnu "${compiler[@]}"
  cp "$tools/usr/bin/x86_64-linux-gnu-strip" /opt/mesos-matrix/strip
  if [ -e "$compiled" ]; then
    tar -x -C / -f "$compiled"
    return
  fi
  for program in as ld; do ln -s "x86_64-linux-gnu-$program" "$tools/usr/bin/$program"; done
  # The linker's plugin is in the package gcc-12, which is as large as the rest together.
  PATH=$tools/usr/bin:$PATH LD_LIBRARY_PATH=$tools/usr/lib/x86_64-linux-gnu \
    CXX="x86_64-linux-gnu-g++-12 --sysroot=$tools -fno-use-linker-plugin" "$here/compile.sh" "" "$packages"
}

echo "--- installing Debian's packages"
update_lists
download docker.io libnss-myhostname python3-pip-whl android-libnativehelper-dev binutils-x86-64-linux-gnu "${compiler[@]}"
compile &
compiling=$!
# Dependencies of the library, the executors and tasks. An interrupted build is discarded anyway, so dpkg need not sync
# to disk.
"${apt[@]}" install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io -o Dpkg::Use-Pty=0 \
  libapr1 libcurl3-gnutls libevent-2.1-7 libevent-openssl-2.1-7 libevent-pthreads-2.1-7 libsasl2-2 libsasl2-modules \
  libsvn1 ca-certificates curl python3 libarchive-tools unzip bzip2 xz-utils iproute2 net-tools libbinutils

# Extract only the Docker client, for --containerizers=docker,mesos. It comes first in its package, so stop there.
tar -x -C / --occurrence ./usr/bin/docker < <(dpkg-deb --threads-max=1 --fsys-tarfile "$packages"/docker.io_*.deb 2>/dev/null)
# An executor on a CNI network must resolve its container's name, and Mesos adds that name to /etc/hosts only for CNI
# versions before 0.3. This module answers with the container's own address, through own-name.c.
unpack / libnss-myhostname
sed -i '/^hosts:/ s/$/ ownname/' /etc/nsswitch.conf
# release/library.py runs pip. Only the modules that it loads are worth compiling.
unpack "$tools/pip" python3-pip-whl
python3 -m zipfile -e "$tools"/pip/usr/share/python-wheels/pip-*.whl /opt/mesos-matrix/pip
python3 /opt/mesos-matrix/pip/pip download --help >/dev/null
wait $compiling

"$here/jni/install.sh" "$@"
# mesos-keeper changes the "release" symlink to switch to another release's library.
ln -s original /usr/lib/mesos/release
ln -s release/libmesos.so release/VERSION /usr/lib/mesos/

clean_up
rm -r "$here"
