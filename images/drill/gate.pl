# Takes over the connections between a master and anything but its cluster's nodes, and lets the program at the other
# end of standard input and output decide which of their bytes pass. It ends, and removes its rules, when that input closes.
# Usage, in the master's network namespace: perl gate.pl ADDRESS PORT KEY_ADDRESS NODE_ADDRESS...
#
# Each frame is a 32-bit length, a letter, a socket's number and data. A client's socket has an even number, and the
# socket to its server the next one. automation/drills/gate/wire.ts has the other side.
#   O  (out only) a client has connected; the data is its address
#   M  (out only) the master is the client; the data is the address that it called
#   D  bytes that were read, or are to be written
#   E  there is no more to read, or to write
#   X  (in only) reset both sockets of the connection
#   S  in: a request to catch up. Out: all that had arrived by then has been reported. The first is unasked.
#   L  (in only) leave new connections alone
#   K  (in only) a line of a TLS key log, to be sent to KEY_ADDRESS for the recorder
use strict;
use warnings;
use IO::Handle;
use Socket qw(:DEFAULT IPPROTO_TCP TCP_NODELAY);

my ($address, $port, $key_address, @nodes) = @ARGV;
my $table = 'ip mesos_matrix_gate';
# These are from Linux's socket.h and netfilter_ipv4.h.
use constant { SO_MARK => 36, SO_ORIGINAL_DST => 80 };
$SIG{PIPE} = 'IGNORE';
$SIG{$_} = sub { exit 1 } for qw(TERM INT HUP);

my ($listener, $own_port) = start_listening();
my ($outward, $outward_port) = start_listening();
socket(my $keys, PF_INET, SOCK_DGRAM, 0) or die "socket: $!\n";

# Only a SYN is redirected, because connection tracking takes the next packet of an older connection for a new one.
my $opens = 'tcp flags & (syn | ack) == syn';
my $others = join ', ', '127.0.0.0/8', @nodes;
nft("add table $table; delete table $table; add table $table;"
    . "add chain $table inward { type nat hook prerouting priority -110; };"
    . "add rule $table inward ip saddr != { $others } tcp dport $port $opens redirect to :$own_port;"
    . "add chain $table outward { type nat hook output priority -110; };"
    . "add rule $table outward meta mark != 1 ip daddr != { $others } $opens dnat to $address:$outward_port");
END { local $?; system 'nft', "delete table $table" if $own_port }

my (%sockets, @requests);
my ($next, $input) = (0, '');
report('S', 0);

while (1) {
  my ($readable, $writable) = ('', '');
  vec($readable, fileno($_), 1) = 1 for \*STDIN, $listener, $outward;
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
  take_master() if vec($readable, fileno($outward), 1);
  # One round accepts the waiting clients, and the next reads what they have sent.
  $_->{rounds}++ for @requests;
  report('S', shift(@requests)->{number}) while @requests && $requests[0]{rounds} >= 2;
  next unless vec($readable, fileno(STDIN), 1);
  sysread(STDIN, $input, 1 << 20, length $input) or last;
  while (length $input >= 4 && length $input >= 4 + unpack 'N', $input) {
    obey(unpack 'x4 a N a*', substr($input, 0, 4 + unpack('N', $input), ''));
  }
}

sub start_listening {
  socket(my $socket, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
  bind($socket, pack_sockaddr_in(0, inet_aton($address))) or die "bind: $!\n";
  listen($socket, SOMAXCONN) or die "listen: $!\n";
  $socket->blocking(0);
  return ($socket, (unpack_sockaddr_in(getsockname($socket)))[0]);
}

# Both ends of a connection between the gate and the master have the master's address. The record leaves those out, and
# the master's certificate is valid for them.
sub take_clients {
  while (my $peer = accept(my $client, $listener)) {
    socket(my $master, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
    connect($master, pack_sockaddr_in($port, inet_aton($address))) or next;
    join_sockets('O', $peer, $client, $master);
  }
}

sub take_master {
  while (my $peer = accept(my $master, $outward)) {
    next if address_of($peer) ne $address;
    my $called = substr getsockopt($master, 0, SO_ORIGINAL_DST) // next, 0, 16;
    socket(my $scheduler, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
    setsockopt($scheduler, SOL_SOCKET, SO_MARK, 1) or die "setsockopt: $!\n";
    # A scheduler that has died must not hold up the other connections.
    $scheduler->blocking(0);
    connect($scheduler, $called) or $!{EINPROGRESS} or next;
    join_sockets('M', $called, $master, $scheduler);
  }
}

sub join_sockets {
  my ($letter, $outer, @handles) = @_;
  report($letter, $next, address_of($outer));
  for my $handle (@handles) {
    $handle->blocking(0);
    setsockopt($handle, IPPROTO_TCP, TCP_NODELAY, 1);
    $sockets{$next++} = { handle => $handle, output => '' };
  }
}

sub address_of {
  return inet_ntoa((unpack_sockaddr_in(shift))[1]);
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
  # The chains stay, because the connections that they have redirected need them.
  return nft("flush chain $table inward; flush chain $table outward") if $letter eq 'L';
  return $key_address && send($keys, $bytes, 0, pack_sockaddr_in(9, inet_aton($key_address))) if $letter eq 'K';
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
