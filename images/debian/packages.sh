# shellcheck shell=bash
# Functions for the builds that a first start waits for. Unpacking a package takes a fraction of the time of installing
# it, because that skips its scripts and the dependencies that we never load.

packages=/tmp/packages
# Docker's Debian images turn off apt's cache, so every call would parse the package lists again.
apt=(apt-get -qq -o Acquire::Languages=none -o Dir::Cache::pkgcache=/var/lib/apt/pkgcache.bin)

update_lists() { "${apt[@]}" update; }

# Usage: download PACKAGE...
download() {
  install -d -o _apt "$packages"
  (cd "$packages" && "${apt[@]}" download "$@")
}

# Unpacks downloaded packages without their documentation. Usage: unpack FOLDER PACKAGE...
unpack() {
  local folder=$1 name
  shift
  mkdir -p "$folder"
  for name; do
    # Without --keep-directory-symlink, a package with files in /lib would replace that link with a folder.
    dpkg-deb --fsys-tarfile "$packages/$name"_*.deb |
      tar -x -C "$folder" --keep-directory-symlink --exclude=./usr/share/{doc,man,locale}
  done
}

clean_up() {
  apt-get clean
  rm -rf /tmp/* /var/lib/apt/lists/* /var/lib/apt/pkgcache.bin /var/log/apt /var/log/dpkg.log
}
