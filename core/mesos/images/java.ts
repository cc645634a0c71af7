/**
 * The Java versions that an agent group's `java` key accepts: the releases with long-term support, which conda-forge
 * builds from its feedstock (conda-forge/openjdk-feedstock). Debian 12 has only Java 17.
 */
export const javaVersions: readonly number[] = [8, 11, 17, 21, 25];

/** An agent group's Java: a version, or `true` for the default runtime of the image's distribution. */
export type JavaChoice = true | number;

/**
 * The environment variables for agents that have Java. They differ between the choices, so that another choice replaces
 * the agent's container. A change to the image alone would only upgrade Mesos in place.
 */
export function javaEnvironment(java: JavaChoice): { readonly JAVA_HOME: string } {
  return { JAVA_HOME: `/usr/lib/jvm/${java === true ? "default-java" : `openjdk-${java}`}` };
}
