# Takes over the connections that reach a master from outside its cluster, and lets the program at the other end of
# standard input and output decide which of their bytes pass. It ends, and removes its rule, when that input closes.
# Usage, in the master's network namespace: perl gate.pl ADDRESS PORT OWN_ADDRESS NODE_ADDRESS...
#
# Each frame is a 32-bit length, a letter, a socket's number and data. A client's socket has an even number, and the
# socket to the master the next one. automation/drills/gate/wire.ts has the other side.
#   O  (out only) a client has connected; the data is its address
#   D  bytes that were read, or are to be written
#   E  there is no more to read, or to write
#   X  (in only) reset both sockets of the connection
#   S  in: a request to catch up. Out: all that had arrived by then has been reported. The first is unasked.
#   L  (in only) let new connections reach the master directly
use strict;
use warnings;
use IO::Handle;
use Socket qw(:DEFAULT IPPROTO_TCP TCP_NODELAY);

my ($address, $port, $own_address, @nodes) = @ARGV;
my $table = 'ip mesos_matrix_gate';
$SIG{PIPE} = 'IGNORE';
$SIG{$_} = sub { exit 1 } for qw(TERM INT HUP);

socket(my $listener, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
bind($listener, pack_sockaddr_in(0, inet_aton($address))) or die "bind: $!\n";
listen($listener, SOMAXCONN) or die "listen: $!\n";
$listener->blocking(0);
my ($own_port) = unpack_sockaddr_in(getsockname($listener));

# Only a SYN is redirected, because connection tracking takes the next packet of an older connection for a new one.
my $others = join ', ', $own_address, @nodes;
nft("add table $table; delete table $table; add table $table;"
    . "add chain $table gate { type nat hook prerouting priority -110; };"
    . "add rule $table gate ip saddr != { $others } tcp dport $port tcp flags & (syn | ack) == syn redirect to :$own_port");
END { local $?; system 'nft', "delete table $table" if $own_port }

my (%sockets, @requests);
my ($next, $input) = (0, '');
report('S', 0);

while (1) {
  my ($readable, $writable) = ('', '');
  vec($readable, fileno($_), 1) = 1 for \*STDIN, $listener;
  for my $socket (values %sockets) {
    vec($readable, fileno($socket->{handle}), 1) = 1 unless $socket->{read_all};
    vec($writable, fileno($socket->{handle}), 1) = 1 if length $socket->{output};
  }
  next if select($readable, $writable, undef, @requests ? 0 : undef) < 0;
  for my $number (sort { $a <=> $b } keys %sockets) {
    my $descriptor = fileno $sockets{$number}{handle};
    receive($number) if vec($readable, $descriptor, 1);
    flush($number) if vec($writable, $descriptor, 1) || $sockets{$number}{ending};
  }
  take_clients() if vec($readable, fileno($listener), 1);
  # One round accepts the waiting clients, and the next reads what they have sent.
  $_->{rounds}++ for @requests;
  report('S', shift(@requests)->{number}) while @requests && $requests[0]{rounds} >= 2;
  next unless vec($readable, fileno(STDIN), 1);
  sysread(STDIN, $input, 1 << 20, length $input) or last;
  while (length $input >= 4 && length $input >= 4 + unpack 'N', $input) {
    obey(unpack 'x4 a N a*', substr($input, 0, 4 + unpack('N', $input), ''));
  }
}

sub take_clients {
  while (my $peer = accept(my $client, $listener)) {
    socket(my $master, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
    bind($master, pack_sockaddr_in(0, inet_aton($own_address))) or die "bind: $!\n";
    connect($master, pack_sockaddr_in($port, inet_aton($address))) or next;
    report('O', $next, inet_ntoa((unpack_sockaddr_in($peer))[1]));
    for my $handle ($client, $master) {
      $handle->blocking(0);
      setsockopt($handle, IPPROTO_TCP, TCP_NODELAY, 1);
      $sockets{$next++} = { handle => $handle, output => '' };
    }
  }
}

sub receive {
  my ($number) = @_;
  my $socket = $sockets{$number};
  my $size = sysread($socket->{handle}, my $bytes, 1 << 20);
  return report('D', $number, $bytes) if $size;
  return if !defined $size && $!{EAGAIN};
  $socket->{read_all} = 1;
  report('E', $number);
}

sub flush {
  my ($number) = @_;
  my $socket = $sockets{$number};
  if (length $socket->{output}) {
    my $size = syswrite($socket->{handle}, $socket->{output});
    # After any other error nobody reads the rest, and the next read reports the end.
    substr($socket->{output}, 0, $size // ($!{EAGAIN} ? 0 : length $socket->{output}), '');
  }
  return if length $socket->{output} || !$socket->{ending};
  shutdown($socket->{handle}, 1) unless $socket->{wrote_all}++;
  delete $sockets{$number} if $socket->{read_all};
}

sub obey {
  my ($letter, $number, $bytes) = @_;
  return push @requests, { number => $number, rounds => 0 } if $letter eq 'S';
  # The chain stays, because the connections that it has redirected need it.
  return nft("flush chain $table gate") if $letter eq 'L';
  if ($letter eq 'X') {
    setsockopt($_->{handle}, SOL_SOCKET, SO_LINGER, pack 'i2', 1, 0)
      for grep { defined } delete @sockets{$number, $number + 1};
    return;
  }
  my $socket = $sockets{$number} or return;
  $socket->{output} .= $bytes;
  $socket->{ending} = 1 if $letter eq 'E';
  flush($number);
}

sub report {
  my ($letter, $number, $bytes) = @_;
  my $frame = pack 'N/a', pack 'a N a*', $letter, $number, $bytes // '';
  substr($frame, 0, syswrite(STDOUT, $frame) // die("write: $!\n"), '') while length $frame;
}

sub nft {
  system('nft', @_) == 0 or die "nft could not redirect the master's port\n";
}
