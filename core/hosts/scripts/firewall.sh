# Makes or removes a cluster's rules on a host. Run as root, with `sh -s`.
#   MM_HOST    how messages call the machine
#   MM_CHAIN   the chains are $MM_CHAIN-let and $MM_CHAIN-bar
#   MM_RULES4  MM_RULES6  input of iptables-restore and ip6tables-restore
# Usage: apply PORT | remove. PORT is the port on which sshd answered: whatever the rules say, it stays open.
set -eu
PATH="/usr/sbin:/sbin:$PATH"
folder=/etc/mesos-matrix/$MM_CHAIN
unit=mesos-matrix-$MM_CHAIN.service
# Mesos' Docker containerizer kills unknown containers whose names begin with `mesos-`.
keeper=firewall.$MM_CHAIN

fail() {
  echo "$MM_HOST: $1" >&2
  exit 1
}

has_jump() {
  "$1" -w -t mangle -C PREROUTING -j "$2" 2>/dev/null
}

# The rules stand in the chains before anything leads to them; where they are in use they change in one step.
load() {
  if has_jump "$1" "$MM_CHAIN-let" && has_jump "$1" "$MM_CHAIN-bar"; then
    printf '%s\n' "$2" | sed '/PREROUTING/d' | "$1-restore" -w --noflush
  else
    unload "$1"
    printf '%s\n' "$2" | "$1-restore" -w --noflush
  fi
}

unload() {
  for chain in "$MM_CHAIN-let" "$MM_CHAIN-bar"; do
    while has_jump "$1" "$chain"; do "$1" -w -t mangle -D PREROUTING -j "$chain"; done
    "$1" -w -t mangle -F "$chain" 2>/dev/null || continue
    "$1" -w -t mangle -X "$chain"
  done
}

# Whether an interface has an IPv6 address. The size of a file in /proc says nothing: it is always 0.
has_ipv6() {
  grep -q . /proc/net/if_inet6 2>/dev/null
}

with_port() {
  printf '%s\n' "$1" | sed "s/@SSH_PORT@/$2/"
}

# An engine without a default bridge needs no rule for it, nor does a rootless one, which root does not reach.
with_bridge() {
  subnet=$(docker network inspect --format '{{range .IPAM.Config}}{{println .Subnet}}{{end}}' bridge 2>/dev/null | grep -m 1 '^[0-9.]*/') || true
  if [ -n "$subnet" ]; then sed "s|@BRIDGE@|$subnet|"; else sed /@BRIDGE@/d; fi
}

# Docker starts containers again when the machine boots: the rules must be there before it.
outlive_reboot() {
  mkdir -p "$folder"
  printf '%s\n' "$1" >"$folder/rules.v4"
  printf '%s\n' "$2" >"$folder/rules.v6"
  if [ -d /run/systemd/system ]; then add_unit; else add_keeper; fi
}

add_unit() {
  cat >"/etc/systemd/system/$unit" <<UNIT
[Unit]
Description=Closes the ports of the mesos-matrix cluster $MM_CHAIN
Before=docker.service network-pre.target
Wants=network-pre.target
DefaultDependencies=no
After=local-fs.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=$(command -v iptables-restore) --noflush $folder/rules.v4
ExecStart=-$(command -v ip6tables-restore || echo /bin/true) --noflush $folder/rules.v6

[Install]
WantedBy=multi-user.target
UNIT
  systemctl daemon-reload
  systemctl enable --quiet "$unit"
}

# Without systemd, only Docker is sure to start something at boot. So a container loads the rules, with the host's programs.
add_keeper() {
  docker start "$keeper" >/dev/null 2>&1 && return 0
  remove_keeper
  set --
  for shared in /usr /bin /sbin /lib /lib64 /etc/alternatives /run "$folder"; do
    [ ! -d "$shared" ] || set -- "$@" "--mount=type=bind,readonly,source=$shared,target=$shared"
  done
  image=$(head -c 1024 /dev/zero | docker import -) &&
    docker run --detach --name "$keeper" --restart always --log-driver none --read-only "$@" \
      --network host --userns host --security-opt label=disable --cap-drop ALL --cap-add NET_ADMIN --cap-add NET_RAW \
      "$image" /bin/sh -c '
        load() { "$1" -w -t mangle -C PREROUTING -j "$3" || "$1-restore" -w --noflush "$2"; }
        load iptables "$0/rules.v4" "$1"
        load ip6tables "$0/rules.v6" "$1"
        trap exit TERM
        while :; do sleep 86400 & wait; done' "$folder" "$MM_CHAIN-bar" >/dev/null && return 0
  # Pulumi does not run `remove` if the first apply fails, so clean up here.
  [ "$had_rules" = yes ] || remove_all
  fail "this machine has no systemd, and the container that would close the cluster's ports after a reboot did not start; repair Docker there, or write firewall: unmanaged"
}

remove_keeper() {
  image=$(docker container inspect --format '{{.Image}}' "$keeper" 2>/dev/null) || return 0
  # A keeper that a broken engine cannot remove has no rules left to load.
  { docker rm --force "$keeper" && docker rmi "$image"; } >/dev/null || true
}

forget_reboot() {
  remove_keeper
  [ -e "/etc/systemd/system/$unit" ] || return 0
  systemctl disable --quiet "$unit"
  rm "/etc/systemd/system/$unit"
  systemctl daemon-reload
}

remove_all() {
  forget_reboot
  unload iptables
  # IPv6 may have been switched off since.
  if command -v ip6tables >/dev/null 2>&1; then unload ip6tables; fi
  rm -rf "$folder"
  rmdir /etc/mesos-matrix 2>/dev/null || true
}

case $1 in
  apply)
    had_rules=no
    if has_jump iptables "$MM_CHAIN-bar"; then had_rules=yes; fi
    rules4=$(with_port "$MM_RULES4" "$2")
    case $rules4 in *@BRIDGE@*) rules4=$(printf '%s\n' "$rules4" | with_bridge) ;; esac
    rules6=$(with_port "$MM_RULES6" "$2")
    # First what a machine may lack: after a failure nobody calls `remove`.
    if has_ipv6 && ! load ip6tables "$rules6"; then
      fail "ip6tables cannot close the cluster's ports, and this machine has IPv6; install ip6tables and what it needs of the kernel, switch IPv6 off (sysctl net.ipv6.conf.all.disable_ipv6=1), or write firewall: unmanaged"
    fi
    load iptables "$rules4"
    outlive_reboot "$rules4" "$rules6"
    ;;
  remove)
    remove_all
    ;;
esac
