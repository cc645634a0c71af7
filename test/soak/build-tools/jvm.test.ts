import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { casesOf, java17Home, SampleProject } from "../../helpers/build-tools/sample-project";
import {
  GradleProject,
  javaLibrary,
  javaLibraryTest,
  javaTest,
  junit4,
} from "../../helpers/build-tools/samples";
import { needsClusters } from "../../helpers/needs";

const pom = (name: string, body: string): string =>
  `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion><artifactId>${name}</artifactId>${body}</project>`;
const version = "<groupId>sample</groupId><version>1</version>";
const parent = `<parent>${version}<artifactId>sample</artifactId></parent>`;

/** Stands in for a wrapper script, which would download its tool. */
const wrapper = (program: string): string => `#!/bin/sh\nexec ${program} "$@"\n`;

function assertCases({ passed, failed }: Awaited<ReturnType<SampleProject["initAndRun"]>>): void {
  assert.deepEqual(casesOf(passed), ["known: passed", "state: passed"]);
  assert.deepEqual(casesOf(failed), ["known: passed", "state: failed"]);
}

needsClusters(2).describe("the file that init writes for a JVM project", function () {
  this.timeout(1_800_000);

  it("runs a Gradle 8 test suite in Kotlin DSL, with JaCoCo, through the wrapper", async () => {
    const module = `plugins { java; jacoco }
      repositories { mavenCentral() }
      dependencies { testImplementation("${junit4}") }
      tasks.test { finalizedBy(tasks.jacocoTestReport) }\n`;
    await using project = new GradleProject(
      {
        gradlew: wrapper("gradle"),
        "settings.gradle.kts": 'rootProject.name = "sample"\ninclude("lib", "app")\n',
        "lib/build.gradle.kts": module,
        "app/build.gradle.kts": `${module}testing.suites.register<JvmTestSuite>("integrationTest") {
          useJUnit()
          dependencies { implementation(project(":lib")) }
        }`,
        "app/src/integrationTest/java/StateTest.java": javaTest("StateTest", true),
      },
      "gradle8",
    );
    project.env.JAVA_HOME = java17Home();
    // conda-forge's JDK has its own certificates, which lack those that this machine needs behind a proxy.
    const trusted = "/etc/ssl/certs/java/cacerts";
    if (existsSync(trusted))
      project.env.JAVA_TOOL_OPTIONS = `${project.env.JAVA_TOOL_OPTIONS!} -Djavax.net.ssl.trustStore=${trusted}`;
    project.shell("./gradlew", "test", "integrationTest");
    assertCases(await project.initAndRun());
  });

  it("runs Maven's unit and integration tests despite its build cache", async () => {
    using project = new SampleProject({
      mvnw: wrapper("mvn"),
      ".mvn/extensions.xml": `<extensions><extension><groupId>org.apache.maven.extensions</groupId>
          <artifactId>maven-build-cache-extension</artifactId><version>1.3.0</version></extension></extensions>`,
      "pom.xml": pom(
        "sample",
        `${version}<packaging>pom</packaging><modules><module>lib</module><module>app</module></modules>
          <properties><maven.compiler.release>25</maven.compiler.release></properties>
          <dependencies><dependency>
            <groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version><scope>test</scope>
          </dependency></dependencies>`,
      ),
      "lib/pom.xml": pom("lib", parent),
      "lib/src/main/java/Paths.java": javaLibrary,
      "lib/src/test/java/PathsTest.java": javaLibraryTest,
      "app/pom.xml": pom(
        "app",
        `${parent}<dependencies><dependency>${version}<artifactId>lib</artifactId></dependency></dependencies>
          <build><plugins><plugin><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
            <executions><execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
          </plugin></plugins></build>`,
      ),
      "app/src/test/java/StateIT.java": javaTest("StateIT", false),
    });
    project.env.MAVEN_OPTS = `${process.env.MAVEN_OPTS ?? ""} -Dmaven.build.cache.location=${project.home}`;
    project.shell("./mvnw", "-B", "verify");
    assertCases(await project.initAndRun());
  });

  it("runs sbt's tests in each cell's environment, although the user prefers its server", async () => {
    using project = new SampleProject(
      {
        "project/build.properties": "sbt.version=1.12.6\n",
        "build.sbt": `
val java = Seq(autoScalaLibrary := false, libraryDependencies += "com.github.sbt" % "junit-interface" % "0.13.3" % Test)
lazy val lib = project.settings(java)
lazy val app = project.dependsOn(lib).settings(java)
`,
        "lib/src/main/java/Paths.java": javaLibrary,
        "lib/src/test/java/PathsTest.java": javaLibraryTest,
        "app/src/test/java/StateTest.java": javaTest("StateTest", false),
      },
      "sbt",
    );
    project.shell("sbt", "--batch", "--server", "test");
    project.env.SBT_NATIVE_CLIENT = "true";
    assertCases(await project.initAndRun());
  });
});
