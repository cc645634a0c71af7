import type { Detector } from "./project";

/** The extensions that replay test results, each with the option that turns that off. */
const caches = [
  [/maven-build-cache-extension/, "-Dmaven.build.cache.enabled=false"],
  [/(?:develocity|gradle-enterprise)-maven-extension/, "-DrerunGoals"],
] as const;

/** Only `pom.xml` can move Maven's output folders, so the cells take turns. */
export const maven: Detector = (project, { jar }) => {
  const file = ["pom.xml", "mvnw"].find((name) => project.has(name));
  if (file === undefined) return undefined;
  const extensions = project.text(".mvn/extensions.xml") + project.text("pom.xml");
  const uncached = caches.flatMap(([name, option]) => (name.test(extensions) ? [option] : []));
  const mvn = [...project.wrapperOr("mvnw", "mvn"), "-B", ...uncached];
  // Failsafe runs integration tests, which `mvn test` leaves out.
  const failsafe = project.find(/(?:^|\/)pom\.xml$/, /maven-failsafe-plugin/) !== undefined;
  return {
    file,
    command: [...mvn, failsafe ? "verify" : "test", "-Dmaven.test.failure.ignore=false"],
    build: [...mvn, ...(jar === true || failsafe ? ["package", "-DskipTests"] : ["test-compile"])],
    junit: "**/{surefire,failsafe}-reports/TEST-*.xml",
    turns: "Maven writes to the same target folders in every cell",
  };
};
