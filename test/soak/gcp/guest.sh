#!/bin/bash
# Emulates the parts of Google's guest environment that we rely on. At every boot, it creates the user named
# in the metadata's SSH key, grants that user sudo, and runs the startup script with bash.
set -euo pipefail

metadata() {
  curl --silent --show-error --fail --retry 5 --header 'Metadata-Flavor: Google' \
    "http://169.254.169.254/computeMetadata/v1/instance/$1"
}

hostname "$(metadata name)"
key=$(metadata attributes/ssh-keys)
user=${key%%:*}
if ! id -u "$user" >/dev/null 2>&1; then
  useradd --create-home --shell /bin/bash "$user"
  install -d -m 700 -o "$user" "/home/$user/.ssh"
  echo "${key#*:}" >"/home/$user/.ssh/authorized_keys"
  echo "$user ALL=(ALL:ALL) NOPASSWD:ALL" >/etc/sudoers.d/google_sudoers
fi
metadata attributes/startup-script >/run/startup-script
# The machines have no internet from which to build images, so a test may supply them.
if [ -e /preload/images.tar ]; then
  printf '\ndocker load --quiet --input /preload/images.tar\n' >>/run/startup-script
fi
exec bash /run/startup-script
