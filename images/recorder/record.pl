# Streams one master's TCP packets to standard output, until standard input closes or the master loses its address.
# Usage: perl record.pl ADDRESS PORT [KEY_ADDRESS NODE_PORT...]    with TLS, also the keys that it sends to KEY_ADDRESS
#        perl record.pl --filter EXPRESSION    streams whatever tcpdump's expression matches instead
#        perl record.pl --wait    does nothing, and keeps its container running for captures that `docker exec` starts
#
# Each frame is a 32-bit length, a letter and its fields. automation/observation/recorder/capture/capture.ts reads them.
#   P  seconds, microseconds, an IP packet
#   S  seconds, microseconds, the request's number, packets dropped so far, connections accepted before the capture
# An S frame follows every packet that was sent before it was requested. Request 1 is implied, and each line on
# standard input is another. The number is 0 once the address is gone, because the master may already run elsewhere.
# A line that is not empty is an expression that replaces the present one. No packet that both match is lost.
use strict;
use warnings;
use IPC::Open3;
use Socket;
use Symbol;

$SIG{TERM} = $SIG{PIPE} = sub { exit 1 };
if ($ARGV[0] eq '--wait') {
  # As the container's first process, it inherits each tcpdump that a capture has killed.
  $SIG{CHLD} = 'IGNORE';
  sleep while 1;
}

my $expression = $ARGV[0] eq '--filter' ? $ARGV[1] : undef;
my ($address, $port, $key_address, @node_ports) = defined $expression ? ('0.0.0.0', 0) : @ARGV;
# Matches the addresses and ports of a packet from or to the master.
my ($master_address, $master_port) = map { quotemeta } inet_aton($address), pack('n', $port);
my $of_master = qr/$master_address....$master_port..|....$master_address..$master_port/s;
# Nearly every packet is such a TCP segment without IP options, and matching it costs a third of unpacking it.
my $usual = qr/\A\x45.{8}\x06..$of_master.{16}/s;

socket(my $marks, PF_INET, SOCK_DGRAM, 0) or die "socket: $!\n";
bind($marks, pack_sockaddr_in(0, INADDR_LOOPBACK)) or die "bind: $!\n";
my ($mark_port) = unpack_sockaddr_in(getsockname($marks));

# The kernel drops what would only be ignored later: the master's bare acknowledgements, and its messages to agents.
my $header = '((tcp[12] & 240) >> 2)';
my $size = "(ip[2:2] - ((ip[0] & 15) << 2) - $header)";
my $matters = "(tcp[13] & 7 != 0 or $size != 0)";
my $to_agent = sprintf "($size > 12 and tcp[$header + 4:4] = %d and tcp[$header + 8:4] = %d)", unpack 'N2', ' /slave(';
# Under TLS, only the port shows that a message is for another node.
$to_agent = '(' . join(' or ', map { "dst port $_" } @node_ports) . ')' if $key_address;
# The last clause is for the connections that the master opens to libmesos schedulers, from any port to any port.
my $wanted = $expression // "tcp and ("
  . "(dst host $address and dst port $port) or ($matters and ((src host $address and src port $port) or "
  . "((src host $address or src host 127.0.0.1) and src portrange 1024-65535 and not $to_agent))))";
# To decrypt a connection that the master opens, the other side's hello is needed too.
$wanted = "($wanted) or (udp and dst host $key_address and dst port 9) or "
  . "(tcp and dst host $address and $size > 5 and tcp[$header] = 22 and tcp[$header + 5] = 2)" if $key_address;
my ($tcpdump, $packets, $errors) = start_tcpdump($wanted);

my ($commands, $input, $log, $output) = ('', '', '', '');
my ($requested, $answered, $sent) = (1, 0, '');
my ($has_header, $accepted, $seen, $gone, %outgoing);
# The first packets of the outgoing TLS connections by flow, and each flow by its client's random bytes.
my (%handshakes, %flows);
# The tcpdump that takes over at a mark, and what its predecessors have already sent and dropped.
my ($successor, $latest, $resume_at, $dropped_before) = (undef, '', '', 0);
# The container may outlive this capture.
END { kill KILL => grep { $_ } $tcpdump, $successor && $successor->[1] }

until ($gone && $answered == $requested) {
  my $watched = '';
  vec($watched, fileno($_), 1) = 1 for \*STDIN, $packets, $errors;
  # With an expression there is no address to lose, so only a mark needs a timer.
  select(my $ready = $watched, undef, undef, defined $expression && $answered == $requested ? undef : 0.1);
  if (vec($ready, fileno(STDIN), 1)) {
    sysread(STDIN, $commands, 4096, length $commands) or last;
    while ($commands =~ s/\A(.*)\n//) {
      $requested++;
      start_successor("$1") if length $1;
    }
  }
  my $has_packets = vec($ready, fileno($packets), 1);
  read_packets() if $has_packets;
  read_log() if vec($ready, fileno($errors), 1);
  substr($output, 0, syswrite(STDOUT, $output) // die("write: $!\n"), '') while length $output;
  # The rest can wait until the packets stop, as they do when the address goes.
  next if $has_packets && $answered == $requested;
  # Docker gives a restarted container a new namespace, which this container cannot follow.
  ($gone, $requested) = (1, $requested + 1) unless $gone || has_address();
  send_mark() if defined $accepted && $answered < $requested && !$seen;
}

sub start_tcpdump {
  my ($matching) = @_;
  my $messages = gensym;
  my $pid = open3(my $unused, my $captured, $messages, '/opt/mesos-matrix/tcpdump',
    qw(-i any -y LINUX_SLL -p -n -B 16384 -U -Z root -w -),
    "ip and ((udp and dst host 127.0.0.1 and dst port $mark_port) or ($matching))");
  return ($pid, $captured, $messages);
}

# Returns once the new tcpdump listens, so that it has every packet after the next mark.
sub start_successor {
  my @started = start_tcpdump(@_);
  my $said = '';
  sysread($started[2], $said, 4096, length $said) or die $said until $said =~ /listening on.*\n/;
  $successor = [$requested, @started];
}

sub read_packets {
  sysread($packets, $input, 1 << 20, length $input) or return fail();
  my $at = $has_header ? 0 : 24;
  return if length $input < $at;
  $has_header = 1;
  while ($at + 16 <= length $input) {
    my ($seconds, $microseconds, $size) = unpack 'L3', substr($input, $at, 12);
    last if $at + 16 + $size > length $input;
    my ($time, $packet) = (pack('NN', $seconds, $microseconds), substr($input, $at + 32, $size - 16));
    $output .= pack 'N/a', "P$time$packet" if $packet =~ $usual || is_wanted($time, $packet);
    $at += 16 + $size;
  }
  substr($input, 0, $at, '');
}

# On an ssh host the namespace is the host's own, so other programs' traffic must not get past this point.
sub is_wanted {
  my ($time, $packet) = @_;
  my ($first, $protocol, $from, $to) = unpack 'C x8 C x2 a4 a4', $packet;
  my $start = ($first & 15) * 4;
  return if length $packet < $start + 20;
  if ($protocol == 17 && $to eq INADDR_LOOPBACK && unpack('n', substr($packet, $start + 2, 2)) == $mark_port) {
    my $number = unpack 'N', substr($packet, $start + 8, 4);
    return if $seen || $number <= $answered;
    $seen = $time . pack('N', $number);
    kill USR1 => $tcpdump;
    return;
  }
  if (defined $expression) {
    $latest = $time;
    return $time ge $resume_at;
  }
  if ($protocol == 17) {
    release_handshake(substr $packet, $start + 8);
    return 1;
  }
  my ($from_port, $to_port, $offset, $flags) = unpack 'a2 a2 x8 C C', substr($packet, $start, 14);
  if ("$from$to$from_port$to_port" !~ $of_master) {
    my $flow = "$from$from_port$to$to_port";
    if ($flags & 2) {
      # A SYN replaces an earlier connection with the same ports.
      return unless delete $outgoing{$flow};
    } elsif (!$outgoing{$flow}) {
      my $head = substr($packet, $start + ($offset >> 4) * 4, 1024) // '';
      return hold_handshake($flow, "$to$to_port$from$from_port", $head, "P$time$packet")
        if $key_address && $head !~ /\APOST /;
      return unless $head =~ m{\APOST /\S+/mesos\.\S+ HTTP.*?libprocess\S* ?\S*@[\d.]+:$port\r}si;
      $outgoing{$flow} = 1;
    }
  }
  return 1;
}

# An encrypted connection is the master's only if the master logs a key for it. Until then, its packets stay here.
sub hold_handshake {
  my ($flow, $reverse, $head, $frame) = @_;
  if (!$handshakes{$flow} && $head =~ /\A\x16\x03...\x01.{5}(.{32})/s) {
    forget_handshake($_) for grep { time - $handshakes{$_}{since} > 60 } keys %handshakes;
    $handshakes{$flow} = { random => unpack('H*', $1), since => time, frames => [] };
    $flows{ $handshakes{$flow}{random} } = $flow;
  }
  $flow = $reverse if $handshakes{$reverse};
  my $held = $handshakes{$flow} or return;
  forget_handshake($flow) if push(@{ $held->{frames} }, $frame) > 32;
  return;
}

sub release_handshake {
  my (undef, $random) = split ' ', shift;
  my $flow = $flows{ $random // '' } // return;
  $output .= pack 'N/a', $_ for @{ $handshakes{$flow}{frames} };
  $outgoing{$flow} = 1;
  forget_handshake($flow);
}

sub forget_handshake {
  my ($flow) = @_;
  delete $flows{ delete($handshakes{$flow})->{random} };
}

sub read_log {
  sysread($errors, $log, 4096, length $log) or return fail();
  $accepted //= accepted_connections() if $log =~ /listening on/;
  return unless $seen && $log =~ /(\d+) packets? dropped by kernel/;
  my $dropped = $dropped_before + $1;
  (my $time, $answered) = unpack 'a8 N', $seen;
  $output .= pack 'N/a', "S$time" . pack('N3', $gone ? 0 : $answered, $dropped, $accepted);
  ($seen, $log) = (undef, '');
  return unless $successor && $answered >= $successor->[0];
  kill KILL => $tcpdump;
  waitpid($tcpdump, 0);
  (undef, $tcpdump, $packets, $errors) = @$successor;
  ($successor, $resume_at, $dropped_before, $input, $has_header) = (undef, $latest, $dropped, '', 0);
}

# Sends datagrams to this program's own socket. The kernel hands packets over in blocks of 256 KB, and the padding
# fills the current block, which would otherwise take up to a second.
sub send_mark {
  my $attempt = "$requested " . time;
  return if $sent eq $attempt;
  $sent = $attempt;
  for (1 .. 5) {
    send($marks, pack('N x60000', $requested), 0, getsockname($marks)) or die "send: $!\n";
    recv($marks, my $ignored, 1, MSG_DONTWAIT);
  }
}

sub has_address {
  socket(my $probe, PF_INET, SOCK_DGRAM, 0) or die "socket: $!\n";
  return bind($probe, pack_sockaddr_in(0, inet_aton($address)));
}

sub accepted_connections {
  open(my $file, '<', '/proc/net/snmp') or return 1;
  my ($names, $values) = map { [split] } grep { /^Tcp:/ } <$file>;
  my %counters;
  @counters{@$names} = @$values;
  return $counters{PassiveOpens} // 1;
}

sub fail {
  1 while sysread($errors, $log, 4096, length $log);
  die $log || "tcpdump stopped\n";
}
