import assert from "node:assert/strict";
import type { Behaviour } from "./behaviour";
import { commandHealth, forever, healthCheck, noGrace } from "./messages";

const source = "mesos/images/apache-differences.ts in this project";
/** A health check that crashes the executor, because its NUL byte causes an unhandled Python exception. */
const crashingCheck = healthCheck({ type: "HTTP", http: { port: 31_000, path: "/\0" }, delay_seconds: 1 });

/** Behaviours in which our fetcher and executors deliberately differ from those in Mesos. */
export const ownRules: readonly Behaviour[] = [
  {
    title: "an exception in the command executor fails the task with a message and kills its processes",
    source,
    evidence: "ours",
    sample: true,
    test: async (scene) => {
      const task = await scene.launch({ shell: forever, info: crashingCheck });
      assert.match((await task.ends("TASK_FAILED")).message ?? "", /mesos-executor failed: ValueError/);
      await task.executorExits();
      const pid = /runs as process (\d+)/.exec(await task.file("stderr"))?.[1];
      assert.ok(pid);
      await scene.output({ shell: `! grep -qs sleep /proc/${pid}/cmdline` });
    },
  },
  {
    title: "an exception in the default executor fails all its tasks with a message",
    source,
    evidence: "ours",
    test: async (scene) => {
      for (const task of await scene.launchGroup(
        { shell: forever, info: crashingCheck },
        { shell: forever },
      )) {
        assert.match(
          (await task.ends("TASK_FAILED")).message ?? "",
          /mesos-default-executor failed: ValueError/,
        );
        await task.executorExits();
      }
    },
  },
  {
    title: "an exception in the Docker executor fails the task with a message",
    source,
    evidence: "ours",
    test: async (scene) => {
      const container = { type: "DOCKER", docker: { image: scene.stage.image } };
      const task = await scene.launch({
        shell: forever,
        agent: "docker",
        info: { ...crashingCheck, container },
      });
      assert.match(
        (await task.ends("TASK_FAILED")).message ?? "",
        /mesos-docker-executor failed: ValueError/,
      );
      await task.executorExits();
    },
  },
  {
    title: "a health check that dies from a signal counts as a failure",
    source,
    evidence: "ours",
    test: async (scene) => {
      const spec = { shell: forever, info: commandHealth("kill -USR1 $$", noGrace) };
      for (const task of [await scene.launch(spec), ...(await scene.launchGroup(spec))])
        await task.ends("TASK_KILLED");
    },
  },
  {
    title: "an output_file outside the sandbox fails the task",
    source,
    evidence: "ours",
    test: (scene) => scene.failsToFetch({ uris: [scene.uri("text", { output_file: "../text" })] }),
  },
  {
    title: "names in archives are unpacked as UTF-8",
    source,
    evidence: "ours",
    test: async (scene) => {
      assert.equal(await scene.output({ uris: [scene.uri("accents.tar")], shell: "cat café" }), "inside");
    },
  },
];
