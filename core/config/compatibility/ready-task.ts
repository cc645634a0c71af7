import { knowsCall } from "../../mesos/api/calls";
import type { ClusterRule } from "../../model/spec/rule";

export const readyTaskRules: readonly ClusterRule[] = [
  {
    id: "ready-task-too-old",
    title: "readyTask needs masters of 0.24 or newer",
    verdict: "refuse",
    fact: "the task is launched through the HTTP scheduler API, which Mesos has from 0.24 on",
    source: "apache/mesos docs/scheduler-http-api.md",
    check: ({ readyTask, masters: { version } }) =>
      readyTask !== true || knowsCall("scheduler", version, "SUBSCRIBE")
        ? []
        : [
            {
              path: ["readyTask"],
              why: `readyTask needs the HTTP scheduler API, which Mesos ${version} does not have`,
              remedy: "remove readyTask",
            },
          ],
  },
];
