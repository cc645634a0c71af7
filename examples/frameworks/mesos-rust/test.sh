#!/bin/sh
# The crate is from 2016, so it needs Rust 1.85 or older and OpenSSL 1.0, which conda-forge still has.
# Cells run in parallel. The first one builds the program, and the others wait for it.
set -eu
exec 9>.env.lock
flock 9
if [ ! -e .env/ready ]; then
  micromamba create --yes --quiet --prefix "$PWD/.env" --channel conda-forge rust=1.85.1 openssl=1.0.2
  touch .env/ready
fi
export PKG_CONFIG_PATH="$PWD/.env/lib/pkgconfig" OPENSSL_LIB_DIR="$PWD/.env/lib" OPENSSL_INCLUDE_DIR="$PWD/.env/include"
PATH="$PWD/.env/bin:$PATH" cargo build --locked --quiet
flock --unlock 9
LD_LIBRARY_PATH="$PWD/.env/lib" exec target/debug/framework
