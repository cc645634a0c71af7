#!/bin/sh
# Installs the distribution's default Java runtime, unless the image already has Java.
set -eu
if command -v java >/dev/null; then exit 0; fi
if ! command -v apt-get >/dev/null; then
  echo "This image has neither java nor apt-get. Replace java: true with install: and your own commands." >&2
  exit 1
fi

echo "--- installing a Java runtime"
export DEBIAN_FRONTEND=noninteractive
# Older Java packages expect this folder, but slim images do not have it.
mkdir -p /usr/share/man/man1
apt-get update -qq
# Install procps too, because the Spark and Flink start scripts call ps.
apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io default-jre-headless procps
apt-get clean
rm -rf /var/lib/apt/lists/*
