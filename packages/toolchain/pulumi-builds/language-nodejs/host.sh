#!/bin/sh
# Starts our build of Pulumi's language host. This build is older than the CLI and expects `typescript: false` as an
# argument, which the CLI no longer passes. Without that argument, the host would load the TypeScript compiler for every
# program.
set -eu
folder=$PWD
while [ "$folder" != / ] && [ ! -f "$folder/Pulumi.yaml" ]; do folder=$(dirname "$folder"); done
if grep -qs '^ *typescript: *false' "$folder/Pulumi.yaml"; then set -- -typescript=false "$@"; fi
exec "$(dirname "$0")/../host/pulumi-language-nodejs" "$@"
