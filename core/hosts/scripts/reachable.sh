# Waits until a new cloud machine's sshd answers, with whatever key. Runs on the user's machine.
#   MM_HOST     how messages call the machine
#   MM_ADDRESS  its external address
#   MM_SECONDS  how long to wait
set -eu

# A program that only creates machines may run without OpenSSH. The login that follows then does the waiting.
command -v ssh-keyscan >/dev/null 2>&1 || exit 0

deadline=$(($(date +%s) + MM_SECONDS))
until ssh-keyscan -T 5 -t ed25519 "$MM_ADDRESS" 2>/dev/null | grep -q .; do
  if [ "$(date +%s)" -ge "$deadline" ]; then
    echo "$MM_HOST ($MM_ADDRESS) did not answer on port 22 within $MM_SECONDS s; its network admits ssh only from sshFrom" >&2
    echo "Set sshFrom to the address from which your connections reach the internet, which a VPN or proxy changes." >&2
    exit 1
  fi
  sleep 1
done
