// How a master can be recognised from outside its container.

/** `mesos-local` has a master built in, and libtool adds `lt-` in a build tree. Source: apache/mesos src/Makefile.am. */
const program = /(?:^|\/)(?:lt-)?mesos-(?:master|local)$/;

/** @param commandLine as `ps` shows it */
export function isMasterProcess(commandLine: string): boolean {
  const [first = "", second = ""] = commandLine.split(" ");
  // An emulator or a loader comes before the program's path. A bare name there is a host, as in `wait-for mesos-master`.
  return program.test(first) || (second.startsWith("/") && program.test(second));
}

/** Returns the address in the line that a master logs at its start. Source: `Master::initialize` in src/master/master.cpp. */
export function announcedMaster(line: string): string | undefined {
  return / master\.cpp:\d+\] Master \S+ \(\S*\) started on (\S+:\d+)/.exec(line)?.[1];
}
