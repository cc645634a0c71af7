#!/usr/bin/env bash
# Compiles everything that all releases share, for x86-64, on a Debian system of any processor.
# Usage: ./compile.sh ROOT FOLDER_WITH_PACKAGES
# The files go under ROOT. The folder has the packages python3-pip-whl and android-libnativehelper-dev.
set -euo pipefail
root=$1
parts=$2
here=$(cd "$(dirname "$0")" && pwd)
export CC=x86_64-linux-gnu-gcc CXX=x86_64-linux-gnu-g++

echo "--- compiling the Mesos programs"
# Extract only the parts we need from these packages: pip for release/library.py, and jni.h. Android's copy of jni.h is
# a 44 KB download, whereas the JDK's is 70 MB.
dpkg-deb -x "$parts"/python3-pip-whl_*.deb "$parts"
dpkg-deb -x "$parts"/android-libnativehelper-dev_*.deb "$parts"
pip() {
  python3 -m zipfile -e "$parts"/usr/share/python-wheels/pip-*.whl "$root/opt/mesos-matrix/pip"
  python3 -m compileall -q "$root/opt/mesos-matrix/pip"
}
"$here/jni/build.sh" "$parts/usr/include/android/nativehelper" "$root/opt/mesos-matrix/libmesos" &
jni=$!
pip &
"$here/build.sh" "$root/usr"
wait $!
wait $jni
