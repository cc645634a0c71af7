# Answers every HTTP request on port 5050 with the contents of /token. This is written in Perl because Debian's base
# image has no other interpreter.
use strict;
use warnings;
use IO::Socket::INET;

# Exit after a timeout, in case `doctor` is killed before it can remove the container.
$SIG{ALRM} = sub { exit };
alarm 300;
$SIG{PIPE} = 'IGNORE';
open my $file, '<', '/token' or die "/token: $!";
my $token = <$file>;
my $server = IO::Socket::INET->new(LocalPort => 5050, Listen => 8) or die "cannot listen: $!";
while (my $client = $server->accept) {
  while (my $line = <$client>) { last if $line =~ /^\r?$/ }
  print $client "HTTP/1.0 200 OK\r\n\r\n$token";
  close $client;
}
