# Compiles each NAME.c of this folder into NAME.so. Usage: sh build.sh COMPILER FOLDER
set -eu
compiler=$1
folder=$2
here=$(dirname "$0")
stub=$(mktemp)
trap 'rm -f "$stub"' EXIT

# Before glibc 2.34, dlsym is in libdl. Linking against an empty stub records that dependency without a symbol version.
"$compiler" -shared -nostdlib -Wl,-soname,libdl.so.2 -o "$stub" -x c /dev/null
for source in "$here"/*.c; do
  # Optimise for size, because the library is stored in every node's plan.
  "$compiler" -Os -Wall -Werror -shared -fPIC -nostdlib -ffreestanding -fno-stack-protector -ftls-model=initial-exec \
    -fno-asynchronous-unwind-tables -s -Wl,--hash-style=both,--build-id=none,-z,noseparate-code,-z,norelro \
    -o "$folder/$(basename "$source" .c).so" "$source" -Wl,--no-as-needed "$stub"
done
