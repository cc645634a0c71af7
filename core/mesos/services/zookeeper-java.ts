// OpenJDK 11.0.16, and 17 before 17.0.5, throw a NullPointerException under cgroup v2 if /proc/cgroups lacks the memory
// controller (JDK-8287073, https://github.com/openjdk/jdk/pull/8803). ZooKeeper hits that when it registers its MBeans.
// Since 6.12, Linux lists that controller only if it was built with CONFIG_MEMCG_V1
// (https://github.com/libcgroup/libcgroup/pull/444).

const workaround: readonly { readonly flag: string; readonly why: string; readonly source: string }[] = [
  {
    flag: "-XX:+IgnoreUnrecognizedVMOptions",
    why: "a Java 8 that predates container support refuses to start with UseContainerSupport, unless it ignores unknown options",
    source: "seen with OpenJDK 8u144",
  },
  {
    flag: "-XX:-UseContainerSupport",
    why: "Java reads its cgroup metrics only if UseContainerSupport is enabled",
    source: "https://github.com/openjdk/jdk11u-dev/pull/863",
  },
];

/**
 * The JVM flags that avoid the crash. Every server gets them, because the name of an image does not reveal its Java.
 * They make Java ignore the container's limits, which is harmless: a server has none, and its heap size is fixed.
 */
export const cgroupCrashFlags = workaround.map(({ flag }) => flag).join(" ");

const metadata = "docker-library/repo-info repos/zookeeper/local";

/** The official images that were last built on openjdk:11-jre-slim, whose final Java is 11.0.16. */
const crashingImages: readonly { readonly version: string; readonly source: string }[] = [
  { version: "3.5.9", source: "https://github.com/naver/arcus/pull/71" },
  { version: "3.6.3", source: `${metadata}/3.6.3-openjdk.md` },
  { version: "3.7.1", source: `${metadata}/3.7.1-openjdk.md` },
  { version: "3.8.0", source: "https://github.com/thingsboard/thingsboard/issues/12773" },
];

/** Returns the version of an official image, or of a mirror's copy, that is known to crash without those flags. */
export function crashingZookeeper(reference: string): string | undefined {
  const [, tag] = /(?:^|\/)zookeeper:([\d.]+)(?:-openjdk)?(?:@|$)/.exec(reference) ?? [];
  return crashingImages.find(({ version }) => version === tag)?.version;
}
