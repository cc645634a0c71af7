# Makes the given TCP sockets in this pid namespace drop all incoming packets (on), or restores them (off).
# Usage: perl deafen.pl on|off PORT-PEER:PEERPORT...
#
# A container that uses host networking has no firewall of its own, so this script sets a socket option instead. When
# IP_MINTTL is 255, the kernel silently drops every packet sent with a normal TTL (RFC 5082). Because acknowledgements
# no longer arrive, the socket also stops sending new data after one retransmission timeout.
use strict;
use warnings;
use Socket qw(AF_INET IPPROTO_IP inet_ntoa sockaddr_family unpack_sockaddr_in);

# These system calls have the same numbers on all architectures.
use constant { PIDFD_OPEN => 434, PIDFD_GETFD => 438, IP_MINTTL => 21 };

my ($switch, @connections) = @ARGV;
my %wanted = map { $_ => 1 } @connections;

for my $link (glob "/proc/[0-9]*/fd/*") {
  next unless (readlink($link) // "") =~ /^socket:/;
  my $socket = borrow($link =~ m{^/proc/(\d+)/fd/(\d+)$}) or next;
  my $peer = getpeername($socket);
  next unless $peer && sockaddr_family($peer) == AF_INET;
  my ($port) = unpack_sockaddr_in(getsockname($socket));
  my ($peer_port, $address) = unpack_sockaddr_in($peer);
  next unless $wanted{"$port-" . inet_ntoa($address) . ":$peer_port"};
  setsockopt($socket, IPPROTO_IP, IP_MINTTL, pack("i", $switch eq "on" ? 255 : 0)) or die "cannot set IP_MINTTL: $!\n";
}

# Returns a copy of another process's file descriptor, or nothing if it has been closed in the meantime.
sub borrow {
  my ($pid, $fd) = map { $_ + 0 } @_;
  my $process = syscall(PIDFD_OPEN, $pid, 0);
  my $copy = $process < 0 ? -1 : syscall(PIDFD_GETFD, $process, $fd, 0);
  my $error = $!;
  open(my $closed_on_return, "<&=", $process) if $process >= 0;
  if ($copy < 0) {
    # ESRCH (3) or EBADF (9): the process has exited or has closed the descriptor.
    return if $error == 3 || $error == 9;
    # If the sockets are inaccessible, the earlier run with "on" failed too, so there is nothing to undo.
    exit 0 if $switch eq "off";
    die "cannot reach the master's sockets ($error); this needs Linux 5.6 and Docker 20.10 or newer on its host\n";
  }
  open(my $socket, "+<&=", $copy) or die "cannot use a socket: $!\n";
  return $socket;
}
