# Compiles cgroup-view.c. Usage: sh build.sh COMPILER OUTPUT
set -eu
compiler=$1
output=$2
here=$(dirname "$0")
stub=$(mktemp)
trap 'rm -f "$stub"' EXIT

# Before glibc 2.34, dlsym is in libdl. Linking against an empty stub records that dependency without a symbol version.
"$compiler" -shared -nostdlib -Wl,-soname,libdl.so.2 -o "$stub" -x c /dev/null
# Optimise for size, because the library is stored in every agent's plan.
"$compiler" -Os -Wall -Werror -shared -fPIC -nostdlib -ffreestanding -fno-stack-protector -ftls-model=initial-exec \
  -fno-asynchronous-unwind-tables -s -Wl,--hash-style=both,--build-id=none,-z,noseparate-code,-z,norelro \
  -o "$output" "$here/cgroup-view.c" -Wl,--no-as-needed "$stub"
