// Source files that several sample projects share. See SampleProject for what a sample's test does.
import { tryReadText } from "../../../core/system/try-read";
import { eventually } from "../mesos";
import { SampleProject } from "./sample-project";

export const junit4 = "junit:junit:4.13.2";

export const javaLibrary =
  'public class Paths { public static String state() { return "/master/state.json"; } }';

export const javaLibraryTest =
  "public class PathsTest { @org.junit.Test public void known() { Paths.state(); } }";

/** @param together whether the test waits until the other cell's test is running too */
export const javaTest = (name: string, together: boolean): string => `
  import java.io.File;
  public class ${name} {
    @org.junit.Test public void state() throws Exception {
      String master = System.getenv("MESOS_MASTER");
      if (master == null) return;
      new File(System.getenv("MESOS_MATRIX_OUT"), "ran").createNewFile();
      new File("at-" + System.getenv("MESOS_MATRIX_MESOS_VERSION")).createNewFile();
      while (${together} && !(new File("at-1.4.3").exists() && new File("at-1.11.0").exists())) Thread.sleep(100);
      new java.net.URL("http://" + master + Paths.state()).openConnection(java.net.Proxy.NO_PROXY).getInputStream().close();
    }
  }`;

export const pythonTest = `
import os, pathlib, urllib.request

def test_state():
    master = os.environ.get("TASKER_MASTER")
    if master:
        pathlib.Path(os.environ["MESOS_MATRIX_OUT"], "ran").touch()
        urllib.request.urlopen(f"http://{master}/master/state.json").close()
`;

/** A Gradle project with two modules, all caches switched on, and daemons of its own. */
export class GradleProject extends SampleProject {
  constructor(files: Readonly<Record<string, string>>, tool: string) {
    const properties = ["caching", "configuration-cache", "parallel"].map(
      (name) => `org.gradle.${name}=true\n`,
    );
    super(
      {
        "gradle.properties": properties.join(""),
        "lib/src/main/java/Paths.java": javaLibrary,
        "lib/src/test/java/PathsTest.java": javaLibraryTest,
        ...files,
      },
      tool,
    );
    this.env.GRADLE_USER_HOME = this.home;
  }

  /** The process ids of the daemons that are running. */
  daemons(): number[] {
    return [...this.shell("gradle", "--status").matchAll(/^ *(\d+) +(?:IDLE|BUSY)/gm)].map(([, pid]) =>
      Number(pid),
    );
  }

  /** Stops the daemons first, because they write to their home folder until they exit. */
  async [Symbol.asyncDispose](): Promise<void> {
    const daemons = this.daemons();
    this.shell("gradle", "--stop");
    for (const pid of daemons) await hasExited(pid);
    this[Symbol.dispose]();
  }
}

export async function hasExited(pid: number): Promise<void> {
  // An exited process that nothing has reaped yet has no command line.
  const gone = (): boolean => (tryReadText(`/proc/${pid}/cmdline`) ?? "") === "";
  await eventually(`the exit of process ${pid}`, 60, () => Promise.resolve(gone() || undefined));
}
