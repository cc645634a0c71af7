#!/usr/bin/env bash
# Installs the JNI library for executors, and completes the portable copy for tests to use. Run it after ../compile.sh.
# Usage: ./install.sh RELEASE...
set -euo pipefail
portable=/opt/mesos-matrix/libmesos

install -m 644 "$portable/libmesos.so" /usr/lib/libmesos.so
# An agent sets MESOS_NATIVE_JAVA_LIBRARY for executors only if it finds a library named after its release. Create a
# link for every release, because the agent may be upgraded. Some builds, such as 1.6.1, look in /usr/lib64.
for release; do
  for folder in /usr/lib /usr/lib64; do ln -s /usr/lib/libmesos.so "$folder/libmesos-$release.so"; done
done

# Build the portable copy. Once a release's files are added to mesos/, it needs only the system's glibc and libstdc++.
system=/usr/lib/x86_64-linux-gnu
mkdir -p "$portable"/mesos/{sasl2,tls}
cd "$portable/mesos"
find /usr/lib/mesos -maxdepth 1 -type f -name '*.so.*' -exec cp -t . {} +
cp -L "$system"/{libz.so.1,libsasl2.so.2,libevent{,_core,_pthreads}-2.1.so.7} .
cp -L "$system/sasl2/libcrammd5.so" sasl2/
# This is kept apart, because it needs the system's OpenSSL 3 and must be loaded only for TLS.
cp -L "$system/libevent_openssl-2.1.so.7" tls/
for old in 2.0.so.5 2.1.so.6; do
  for name in libevent libevent_pthreads; do ln -s "$name-2.1.so.7" "$name-$old"; done
done
ln -s libsasl2.so.2 libsasl2.so.3
