// The patterns are from HotSpot 8, 17 and 25, and from the launcher's messages in openjdk/jdk src/java.base/share/native/libjli/emessages.h.

/** Lines that a JVM prints before or after its reason for not starting, whatever that reason is. */
const boilerplate: readonly RegExp[] = [
  /^Error: (?:Could not create the Java Virtual Machine\.|A fatal exception has occurred\. Program will exit\.)\s*$/,
  /^Did you mean '[^']*'\?(?: Error: Could not create the Java Virtual Machine\.)?\s*$/,
  /^The specified size exceeds the maximum representable size\.\s*$/,
  /^(?:NOTE: )?Picked up \w*JAVA_\w*OPTIONS: /,
  / VM warning: (?:[Ii]gnoring option|Options? .* deprecated)/,
  // Java 25 warns about the Mesos jar, which loads libmesos, and about its protobuf, which uses sun.misc.Unsafe.
  /^WARNING: A (?:restricted|terminally deprecated) method in \S+ has been called\s*$/,
  /^WARNING: \S+::\w+ (?:has been called by |will be removed in a future release)/,
  /^WARNING: (?:Use --enable-native-access=|Restricted methods will be blocked |Please consider reporting this to the maintainers of )/,
];

/** The first line of the summary that a crashing JVM prints. The reason follows it, and then where to find more. */
const crashHeading =
  /^# (?:There is insufficient memory for the Java Runtime Environment|A fatal error has been detected by the Java Runtime Environment)/;

const startHeading = /^Error occurred during initialization of (?:VM|boot layer)/;

/** Removes what a JVM prints around its reason for failing, so that the reason is the last line. */
export function withoutJvmBoilerplate(lines: readonly string[]): string[] {
  let crash: "reason" | "rest" | undefined;
  return lines.filter((line) => {
    if (crashHeading.test(line)) crash = "reason";
    else if (!line.startsWith("#")) crash = undefined;
    else if (crash === "reason" && /\w/.test(line)) crash = "rest";
    else if (crash !== undefined) return false;
    return !boilerplate.some((pattern) => pattern.test(line));
  });
}

/** Whether a line announces a JVM's failure. The JVM prints these to stdout, and only warnings to stderr. */
export function isJvmFailureHeading(line: string): boolean {
  return crashHeading.test(line) || startHeading.test(line);
}
