# Prints the paths of the API sockets that a Docker or Podman daemon is listening on.
# Runs in a container that shares the PID and network namespaces of the engine's machine.
daemons=$(grep -lxE 'dockerd|podman' /proc/[0-9]*/comm 2>/dev/null)
open=$(for name in $daemons; do readlink "${name%comm}"fd/* 2>/dev/null; done)
while read -r _ _ _ flags _ _ inode path; do
  # The flag 00010000 marks a listening socket.
  [ "$flags" = 00010000 ] || continue
  case $path in
    */libnetwork/* | */metrics.sock) ;;
    /*) case $open in *"socket:[$inode]"*) printf '%s\n' "$path" ;; esac ;;
  esac
done </proc/net/unix
