# Reports what containers do with a copy, from now until a line arrives on standard input. Access times cannot show
# that, because a read-only mount does not update them. Debian's base image has no inotify tools, but it has Perl.
# Usage: perl watch.pl COPY. After "ready", each record is a letter, a path below COPY and a NUL:
#   R  the file was read        L  the folder was listed        D  the entry was deleted or moved away
#   ?  some events were lost
use strict;
use warnings;
use Config;

my ($top) = @ARGV;
my ($ACCESS, $OPEN, $MOVED_FROM, $DELETE, $OVERFLOW, $IS_FOLDER) = (0x1, 0x20, 0x40, 0x200, 0x4000, 0x40000000);
# The numbers of inotify_init1 and inotify_add_watch.
my ($init, $add) = $Config{archname} =~ /^x86_64/ ? (294, 254) : $Config{archname} =~ /^aarch64/ ? (26, 27) : ();
my (%watched, %seen);

my @folders = do {
  local $/ = "\0";
  open(my $found, "-|", "find", $top, "(", "-type", "d", "-o", "-path", $top, ")", "-printf", "%P\\0") or die $!;
  chomp(my @all = <$found>);
  close($found) or $seen{"?"} = 1;
  @all;
};
my $descriptor = defined $init ? syscall($init, 0) : -1;
my $events;
$seen{"?"} = 1 unless $descriptor >= 0 && open($events, "<&=", $descriptor);
for my $folder ($events ? @folders : ()) {
  my $file = $folder eq "" ? "$top" : "$top/$folder";
  my $watch = syscall($add, $descriptor, $file, $ACCESS | $OPEN | $MOVED_FROM | $DELETE);
  $watch < 0 ? ($seen{"?"} = 1) : ($watched{$watch} = $folder);
}
$| = 1;
print "ready\0";

my $timeout;
for (;;) {
  my $wanted = "";
  vec($wanted, 0, 1) = 1 unless defined $timeout;
  vec($wanted, $descriptor, 1) = 1 if $events;
  last unless select(my $ready = $wanted, undef, undef, $timeout) > 0;
  my $isLast = defined $timeout;
  $timeout = 0 if vec($ready, 0, 1);
  # One read empties the kernel's queue, so a container that keeps reading cannot hold up the end.
  note() if $events && vec($ready, $descriptor, 1);
  last if $isLast;
}
print "$_\0" for keys %seen;

sub note {
  sysread($events, my $buffer, 1 << 23) or die $!;
  for (my $at = 0; $at < length $buffer;) {
    my ($watch, $mask, undef, $length) = unpack("iIII", substr($buffer, $at, 16));
    my $name = unpack("Z*", substr($buffer, $at + 16, $length));
    $at += 16 + $length;
    my $entry = join("/", grep { $_ ne "" } $watched{$watch} // "", $name);
    if ($mask & $OVERFLOW) { $seen{"?"} = 1 }
    elsif ($mask & ($MOVED_FROM | $DELETE)) { $seen{"D$entry"} = 1 }
    elsif ($mask & $IS_FOLDER) { $seen{"L$entry"} = 1 if $mask & $ACCESS }
    elsif ($mask & ($ACCESS | $OPEN)) { $seen{"R$entry"} = 1 }
  }
}
