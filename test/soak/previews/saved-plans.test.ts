import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { uniqueName } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { Project } from "../../helpers/library-project";
import { edited, type Settings } from "../../helpers/losses/chain";
import { app } from "../../helpers/losses/contents";

/** A resource of the user's whose input is unknown in some previews. */
const dependent =
  '\nnew (require("@pulumi/command").local.Command)("client", { create: "true", environment: { MASTER: cluster.leaderUrl } });';

const edits: readonly [title: string, set: Settings][] = [
  ["changes nothing", {}],
  ["adds an agent", { "agents.0.count": 2 }],
  ["upgrades Mesos in its containers", { "mesos.version": "1.11.0" }],
  ["recreates the master", { "masters.env.MODE": "b" }],
  ["adds Marathon with an app", { marathon: { version: "1.7.216", image: "simulator" }, apps: [app] }],
  ["removes an agent, and changes the app", { "agents.0.count": 1, "apps.0.cmd": "exec sleep 1000000" }],
  ["generates keys and passwords", { marathon: undefined, apps: undefined, tls: true, authentication: true }],
  ["generates a certificate for a new agent", { "agents.0.count": 2 }],
  ["changes nothing in a secured cluster", {}],
];

describe("pulumi up applies the saved plan of an update that", function () {
  inOrder(this);
  this.timeout(600_000);
  let project: Project;
  let settings: Settings = {
    mesos: { version: "1.10.0", image: "apache" },
    agents: [{ count: 1, resources: "cpus:1;mem:128" }],
    confirm: ["marathon-state-loss"],
  };
  const write = (): void => {
    project.write(settings);
    appendFileSync(project.at("index.js"), dependent);
  };

  before(async () => {
    project = new Project(uniqueName("saved-plan"));
    await project.must("stack", "init", "dev");
    write();
    await project.must("up", "--yes", "--skip-preview");
  });
  after(async () => {
    await project.must("destroy", "--yes", "--skip-preview");
    project[Symbol.dispose]();
  });

  for (const [title, set] of edits)
    it(title, async () => {
      settings = edited(settings, set);
      write();
      await project.must("preview", "--save-plan", "plan.json");
      await project.must("up", "--yes", "--skip-preview", "--plan", "plan.json");
      assert.doesNotMatch(await project.must("preview", "--expect-no-changes"), /did not finish/);
    });
});
