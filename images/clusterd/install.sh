# Installs a Clusterd release. Usage: install.sh RELEASE "URL SUITE COMPONENT" [KEY_URL]
set -eu
release=$1
packages=$2
address=$3
here=$(cd "$(dirname "$0")" && pwd)
package=aventer-mesos
processor=$(dpkg --print-architecture)
export DEBIAN_FRONTEND=noninteractive

# Exits with an error. The text after the "!!!" marker is shown to the user.
fail() {
  echo "!!! $1" >&2
  exit 1
}

if [ -n "$address" ]; then
  /usr/lib/apt/apt-helper download-file "$address" "$here/key" >/dev/null ||
    fail "the signing key cannot be downloaded from $address: provide a local copy with clusterd: { key: FILE }"
fi
# apt relies on the file extension to distinguish ASCII-armoured keys from binary keys.
case $(head -n 1 "$here/key" | tr -d '\0') in
  -----BEGIN*) keyring=/usr/share/keyrings/clusterd.asc ;;
  *) keyring=/usr/share/keyrings/clusterd.gpg ;;
esac
install -m 644 "$here/key" "$keyring"
list=/etc/apt/sources.list.d/clusterd.list
echo "deb [signed-by=$keyring] $packages" >"$list"

echo "--- looking for $release"
said=$(apt-get update -q -o "Dir::Etc::sourcelist=$list" -o Dir::Etc::sourceparts=- 2>&1) || true
case $said in
  *EXPKEYSIG*)
    fail "the signing key has expired: download the renewed key from the publisher and set clusterd: { key: FILE }, or set clusterd: { packages: ... } to a mirror with a valid key" ;;
  *NO_PUBKEY*)
    fail "the packages are not signed with the given key: set clusterd: { key: FILE } to the publisher's key" ;;
esac
# Package versions look like 1.11.0-0.7.1.ubuntu2404. Older versions have no distribution suffix.
versions=$(apt-cache madison "$package" | awk '{ print $3 }' | sort -uV)
for version in $versions; do
  case $version in
    "$release" | "$release".*) found=$version ;;
  esac
done
if [ -z "$versions" ]; then
  why=$(echo "$said" | grep '^[EW]:' | head -n 1) || true
  fail "there is no package $package for $processor at $packages${why:+ ($why)}: set clusterd: { packages: ... } to a mirror that has it"
fi
[ -n "${found:-}" ] ||
  fail "there is no $release for $processor at $packages, only $(echo $versions): choose an available version, or set clusterd: { packages: ... } to another repository"

echo "--- installing $found"
apt-get update -qq
apt-get install -y -qq --no-install-recommends "$package=$found"

# Some releases install under /usr/local, so link their directories into /usr.
for part in libexec/mesos share/mesos; do
  [ -e "/usr/$part" ] || ln -s "/usr/local/$part" "/usr/$part"
done
ldconfig
for program in mesos-master mesos-agent; do
  missing=$(ldd "$(command -v "$program")" | awk '/not found/ { print $1 }')
  [ -z "$missing" ] ||
    fail "$program $found cannot run because the base image lacks $(echo $missing): set clusterd: { base: ... } to the distribution it was built for"
done

# Remove the repository and its key, so that images built on this one can run apt without them.
apt-get clean
rm -rf "$list" "$keyring" /tmp/* /var/lib/apt/lists/* "$here"
