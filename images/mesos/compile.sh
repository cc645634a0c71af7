#!/usr/bin/env bash
# Compiles everything that all releases share, with the compiler for x86-64 in CXX.
# Usage: ./compile.sh ROOT FOLDER_WITH_PACKAGES
# The files go under ROOT. The folder has the package android-libnativehelper-dev.
set -euo pipefail
root=$1
parts=$2
here=$(cd "$(dirname "$0")" && pwd)

echo "--- compiling the Mesos programs"
# Android's copy of jni.h is a 44 KB download, whereas the JDK's is 70 MB.
dpkg-deb -x "$parts"/android-libnativehelper-dev_*.deb "$parts"
"$here/jni/build.sh" "$parts/usr/include/android/nativehelper" "$root/opt/mesos-matrix/libmesos" &
"$here/build.sh" "$root/usr"
read -ra cxx <<<"$CXX"
libraries=$root/usr/lib/x86_64-linux-gnu
mkdir -p "$libraries"
"${cxx[@]}" -Wall -shared -fPIC -nodefaultlibs -o "$libraries/libnss_ownname.so.2" -x c "$here/own-name.c" -lc
wait $!
