#!/usr/bin/env bash
# Compiles the JNI library that the Mesos jar (org.apache.mesos:mesos) loads. All releases use the same library.
# Usage: ./build.sh FOLDER_WITH_JNI_H OUTPUT_FOLDER
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
output=$2
read -ra cxx <<<"${CXX:-g++}"
mkdir -p "$output/mesos"

# Compile a single translation unit without optimisation: it builds several times faster, and the code only copies
# messages. Symbols are hidden so that they cannot override those in the Mesos library. The nodelete flag keeps our
# threads safe if the JVM unloads this library. An old-style rpath is used because it takes precedence over
# LD_LIBRARY_PATH, which may contain libraries with the same names as our stubs.
printf '#include "%s"\n' "$here"/*.cpp |
  "${cxx[@]}" -std=c++20 -O0 -Wall -Wextra -Werror -shared -fPIC -fvisibility=hidden -fvisibility-inlines-hidden -pthread -s \
    -isystem "$1" -isystem "$1/linux" -x c++ - -o "$output/libmesos.so" -ldl \
    -Wl,--version-script="$here/exports.map",-z,nodelete,-z,defs,--disable-new-dtags,-rpath,'$ORIGIN/mesos'
chmod 644 "$output/libmesos.so"

"${cxx[@]}" -O1 -Wall -Wextra -Werror -s -nodefaultlibs -o "$output/check" -x c "$here/check.c" -ldl -lc
# Use empty stubs for Subversion and APR, because their dependencies would override libraries in the JVM's process.
# Mesos needs them only for diffs in the replicated log.
for name in libapr-1.so.0 libsvn_{delta,subr}-1.so.{0,1}; do
  "${cxx[@]}" -shared -nostdlib -Wl,-soname,"$name" -o "$output/mesos/$name" -x c /dev/null
done
