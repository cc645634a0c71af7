import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { Evidence } from "../../../automation/observation/evidence/evidence";
import { evidence, logLines } from "./fixtures";

const { test, plan } = evidence();
const printing = (line: string): Evidence => evidence({ test: { ...test!, lines: logLines(line) } });
const withTask = (stderr: string, state = "TASK_FAILED"): Evidence =>
  evidence({ tasks: [{ id: "t1", agent: "agent-1", state, stdout: "", stderr }] });

const notLoaded = "Failed to load native Mesos library from /usr/java/packages/lib:/lib:/usr/lib";
const unsupported = "java.lang.UnsupportedOperationException: ";

describe("likelyCause for JVM frameworks", () => {
  const scenes: readonly (readonly [string, Evidence, RegExp])[] = [
    ['a cluster without the "libmesos" key', printing(notLoaded), /write libmesos: true/],
    [
      "a test that overrides MESOS_NATIVE_JAVA_LIBRARY",
      { ...printing(notLoaded), plan: { ...plan, libmesos: "1.11.0" } },
      /neither sets nor removes MESOS_NATIVE_JAVA_LIBRARY/,
    ],
    ["an executor that cannot load libmesos", withTask(notLoaded), /task t1 on agent-1 cannot load libmesos/],
    [
      "a call that the driver lacks",
      printing(
        `${unsupported}The scheduler driver of Mesos 1.8.1 has no updateFramework, which was added in 1.9.0`,
      ),
      /1\.8\.1 has no updateFramework.*\n.*write libmesos: "1\.9\.0"$/,
    ],
    [
      "a class that this project's libmesos lacks",
      printing(
        `${unsupported}The libmesos of mesos-matrix has no V1Mesos. Use V0Mesos, which has the same interface.`,
      ),
      /has no V1Mesos\n {2}mesos-matrix explain apache/,
    ],
    ["an agent without Java", withTask("sh: 1: exec: java: not found"), /write java: true/],
    [
      "classes compiled for a newer Java",
      withTask(
        "java.lang.UnsupportedClassVersionError: A has been compiled by a more recent version of the Java Runtime (class file version 65.0), this version of the Java Runtime only recognizes class file versions up to 61.0",
      ),
      /compiled for Java 21, but agent-1 has Java 17\n.*write java: 21 /,
    ],
    [
      "an option that the agent's Java does not have",
      withTask("Unrecognized VM option 'UseParNewGC'\nError: Could not create the Java Virtual Machine."),
      /'UseParNewGC'\n.*java: 8$/,
    ],
  ];
  for (const [what, scene, expected] of scenes) {
    it(`suggests a fix for ${what}`, () => assert.match(likelyCause(scene).text, expected));
  }

  const lookalikes: readonly (readonly [string, Evidence])[] = [
    ["a task that finished without Java", withTask("sh: 1: java: not found", "TASK_FINISHED")],
  ];
  for (const [what, scene] of lookalikes) {
    it(`reports no cause for ${what}`, () => assert.equal(likelyCause(scene).id, "unknown"));
  }
});
