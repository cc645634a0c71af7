# Installs package.deb from this folder, with its dependencies, and checks that its master and agent can run.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
deb=$here/package.deb
export DEBIAN_FRONTEND=noninteractive LC_ALL=C

# Exits with an error. The user sees the lines that are marked with "!!!".
fail() {
  printf '!!! %s\n' "$@" >&2
  exit 1
}

system=$(. /etc/os-release && echo "${PRETTY_NAME-}") || true
other_base="write deb: { file, base } with an image of the system for which it was built"
command -v apt-get >/dev/null || fail "cannot be installed on ${system:-its base image}, which has no apt" "$other_base"
package=$(dpkg-deb --field "$deb" Package) && dpkg-deb --contents "$deb" >/tmp/contents ||
  fail "is not a Debian package, or is damaged" "use the .deb file that the build wrote"
about="($package $(dpkg-deb --field "$deb" Version))"

wanted=$(dpkg --print-architecture)
built=$(dpkg-deb --field "$deb" Architecture)
[ "$built" = "$wanted" ] || [ "$built" = all ] ||
  fail "$about is built for $built, but the containers run on $wanted" "use the package for $wanted"

# Prints where the package installs a program.
path_of() { awk '{ print $6 }' /tmp/contents | sed -n "s,^\.\{0\,1\}\(/\(.*/\)\{0\,1\}s\{0\,1\}bin/$1\)\$,\1,p" | head -n 1; }
master=$(path_of mesos-master)
agent=$(path_of mesos-agent)
# Before 1.0, the agent was called mesos-slave.
[ -n "$agent" ] || agent=$(path_of mesos-slave)
[ -n "$master" ] || fail "$about has no mesos-master in bin or sbin" "use the package that contains Mesos' programs"
[ -n "$agent" ] || fail "$about has no mesos-agent in bin or sbin" "use the package that contains Mesos' programs"

echo "--- installing $package and its dependencies"
apt-get update -qq
if ! apt-get install --simulate --no-install-recommends "$deb" >/tmp/simulated 2>&1; then
  unmet=$(sed -n 's/^.*Depends:\{0,1\} \([^ ]*\( ([^)]*)\)\{0,1\}\) but .*/\1/p' /tmp/simulated | sort -u | paste -sd, | sed 's/,/, /g')
  [ -n "$unmet" ] || { cat /tmp/simulated >&2 && exit 1; }
  fail "$about depends on $unmet, which cannot be had on $system" "$other_base, whose apt sources have them"
fi
apt-get install -y -qq --no-install-recommends "$deb"

# CPack installs no link and runs no ldconfig for a prefix such as /opt/mesos.
prefix=$(dirname "$(dirname "$master")")
echo "$prefix/lib" >/etc/ld.so.conf.d/mesos-matrix.conf
ldconfig
for program in "$master" "$agent"; do
  command -v "$(basename "$program")" >/dev/null || ln -s "$program" /usr/local/bin/
  ldd "$program" >/tmp/linked 2>&1 || true
  missing=$(sed -n -e "s/.*version \`\([^']*\)' not found.*/\1/p" -e 's/^[[:space:]]*\([^ ]*\) => not found.*/\1/p' /tmp/linked |
    sort -u | paste -sd, | sed 's/,/, /g')
  [ -z "$missing" ] || fail "$about is not for $system: $(basename "$program") needs $missing" "$other_base, or add what is missing to its Depends"
  # The shell's codes for a file that it cannot execute, such as a program for another processor.
  code=0
  timeout 60 "$program" --version >/tmp/version 2>&1 || code=$?
  [ "$code" != 126 ] && [ "$code" != 127 ] ||
    fail "$about has a $(basename "$program") that does not run on $system for $wanted: $(tail -n 1 /tmp/version)" "$other_base"
done

apt-get clean
rm -rf /tmp/* /var/lib/apt/lists/* "$here"
