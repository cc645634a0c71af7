#!/bin/sh
# Waits until a new machine has run its startup script, and prints its host key. This first connection cannot check
# the key, so it relies on IAP to lead to the right machine. All later connections do check it.
set -eu
for _ in $(seq 60); do
  if ssh -i "$IDENTITY" -l "$LOGIN" -o BatchMode=yes -o ConnectTimeout=20 \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -- "$HOST" \
    'test -s /etc/docker/daemon.json && cut -d " " -f 1,2 /etc/ssh/ssh_host_ed25519_key.pub'; then
    exit 0
  fi
  sleep 5
done
echo "$HOST does not answer; check the ProxyCommand in ~/.ssh/config" >&2
exit 1
