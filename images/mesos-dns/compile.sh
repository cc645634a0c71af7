#!/usr/bin/env bash
# Compiles Mesos-DNS for GOARCH with Debian's Go, in a container that is then removed. go.sum pins every module.
set -euo pipefail
source packages.sh
echo "--- downloading Go"
wanted=(golang-1.19-go golang-1.19-src)
update_lists
download "${wanted[@]}"
unpack / "${wanted[@]}"
echo "--- compiling its Go module"
export CGO_ENABLED=0 GOSUMDB=off SSL_CERT_FILE=$PWD/trusted.pem
/usr/lib/go-1.19/bin/go build -mod=readonly -ldflags '-s -w' -o out/mesos-dns github.com/mesosphere/mesos-dns
