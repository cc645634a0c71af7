# Installs the dependencies that all releases share. This is a single build step, because files deleted in a later layer
# still take up space.
set -eu
export DEBIAN_FRONTEND=noninteractive

echo "--- installing Mesos' dependencies"
apt-get update -qq
# List the libraries explicitly, because Clusterd packages before 0.7.0 do not declare their dependencies.
# Mesos runs curl for HTTP health checks and to pull images. A task on a CNI network needs ip and nss-myhostname.
apt-get install -y -qq --no-install-recommends ca-certificates curl iproute2 libnss-myhostname \
  libapr1 libcurl4 libevent-2.1-7 libevent-core-2.1-7 libevent-openssl-2.1-7 libevent-pthreads-2.1-7 \
  libsasl2-modules libsvn1 libunwind8

# Extract only the Docker client, which --containerizers=docker,mesos needs. Newer distributions ship the client as a
# separate package.
echo "--- adding the Docker client"
client=docker.io
# Check that docker-cli has an installable version, because apt also lists names that other packages only suggest.
if [ -n "$(apt-cache madison docker-cli)" ]; then client=docker-cli; fi
here=$(cd "$(dirname "$0")" && pwd)
cd /tmp
apt-get download -qq "$client"
dpkg-deb --fsys-tarfile "$client"_*.deb | tar -x -C / ./usr/bin/docker
case $(docker --version) in
  "Docker version 29."[012].*)
    mkdir -p /usr/libexec
    mv /usr/bin/docker /usr/libexec/docker-client
    install -m 755 "$here/docker.sh" /usr/bin/docker
    ;;
esac

# Clusterd's Docker executor needs network_cni_config_dir, and an agent exits if that folder is missing.
mkdir -p /etc/cni/net.d

apt-get clean
rm -rf /tmp/* /var/lib/apt/lists/*
