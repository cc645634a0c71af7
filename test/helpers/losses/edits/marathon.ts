// Edits to Marathon and its apps. The simulator in an image of the user's counts as a real Marathon.
import type { Chain } from "../chain";
import { app } from "../contents";
import { smallCluster } from "./small-cluster";

const group = { id: "/shop", apps: [{ ...app, id: "/shop/cart" }] };

export const marathonEdits: Chain = {
  tool: "pulumi up",
  start: smallCluster,
  files: {
    "worker.json": JSON.stringify({ ...app, id: "/worker" }),
    "marathon/secret": "a password",
    "marathon/Dockerfile": 'FROM <simulator>\nENV SIMULATED_MARATHON=1.8.244\nENTRYPOINT ["marathon"]\n',
  },
  edits: [
    {
      title: "Marathon gets another version, a second instance, flags and a variable",
      set: {
        "marathon.version": "1.8.244",
        "marathon.count": 2,
        "marathon.flags": {
          task_launch_timeout: 400_000,
          mesos_authentication_secret_file: { file: "marathon/secret" },
        },
        "marathon.env": { JAVA_OPTS: "-Xmx256m" },
      },
    },
    {
      title: "a group and an app from a file are added",
      set: { apps: [app, group, { file: "worker.json" }] },
    },
    {
      title: "one app gets another command, and a group is removed",
      set: { apps: [{ ...app, cmd: "exec sleep 1000000" }, { file: "worker.json" }] },
    },
    {
      title: "Marathon's successor cannot read its state",
      set: { marathon: { version: "1.8.244", image: { build: { context: "marathon" } } } },
    },
    { title: "Marathon is removed", set: { marathon: undefined, apps: undefined } },
    { title: "Marathon returns", set: { marathon: smallCluster.marathon, apps: [app] } },
    // This comes last, because `fill` expects the file to give every app one instance.
    { title: "the file gives a scaled app more instances", set: { "apps.0.instances": 3 } },
  ],
};
