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
    fail "the key that signs the packages cannot be fetched from $address: name a file with it as clusterd: { key: FILE }"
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
    fail "the key that signs the packages has expired: fetch the renewed one from its publisher and name it as clusterd: { key: FILE }, or name a mirror whose key is valid as packages:" ;;
  *NO_PUBKEY*)
    fail "the packages are signed by another key than the one that was given: name the one of their publisher as clusterd: { key: FILE }" ;;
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
  fail "there is no package $package for $processor at $packages${why:+ ($why)}: name a mirror that has it as clusterd: { packages: ... }"
fi
[ -n "${found:-}" ] ||
  fail "there is no $release for $processor at $packages, only $(echo $versions): take one of these, or name another place as clusterd: { packages: ... }"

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
    fail "$program $found does not run on this system, which lacks $(echo $missing): name the one for which it was built as clusterd: { base: ... }"
done

# Remove the repository and its key, so that images built on this one can run apt without them.
apt-get clean
rm -rf "$list" "$keyring" /tmp/* /var/lib/apt/lists/* "$here"
