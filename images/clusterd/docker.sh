#!/bin/sh
# A wrapper for Docker clients 29.0 to 29.2. These clients do not negotiate an API version below 1.44, so older engines,
# such as Debian 12's, reject them. The wrapper reads a supported version from the engine's error message.
client=$(dirname "$0")/../libexec/docker-client

ask_engine() {
  case ${1-} in
    -H | --host) "$client" "$1" "${2-}" version ;;
    -H?* | --host=*) "$client" "$1" version ;;
    *) "$client" version ;;
  esac
}

if [ -z "${DOCKER_API_VERSION-}" ]; then
  newest=$(ask_engine "$@" </dev/null 2>&1 | sed -n 's/.*Maximum supported API version is \([0-9]*\.[0-9]*\).*/\1/p')
  [ -z "$newest" ] || export DOCKER_API_VERSION="$newest"
fi
exec "$client" "$@"
