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
go=/usr/lib/go-1.19/bin/go
module=github.com/mesosphere/mesos-dns
"$go" build -mod=readonly -ldflags '-s -w' -o out/mesos-dns "$module"

# Mesos 1.8 removed /master/state.json. The second binary differs only in that path, as 0.7.0-rc1 does (mesos-dns#538).
echo "--- compiling it again for Mesos 1.8 and newer"
original=$("$go" list -mod=readonly -m -f '{{.Dir}}' "$module")/records/generator.go
sed 's|"/master/state\.json"|"/master/state"|' "$original" >generator.patched
if cmp -s "$original" generator.patched; then
  echo "$original does not contain /master/state.json" >&2
  exit 1
fi
printf '{"Replace": {"%s": "%s"}}' "$original" "$PWD/generator.patched" >overlay.json
"$go" build -mod=readonly -overlay overlay.json -ldflags '-s -w' -o out/mesos-dns-patched "$module"
