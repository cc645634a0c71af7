import assert from "node:assert/strict";
import { marathonStateRows, whyStateIsUnreadable } from "../../../core/mesos/services/marathon-state";
import { edit } from "./edits";

describe("a Marathon's state", () => {
  const real = (version: string) => ({ version, isSimulated: false });
  const cases: [from: string, to: string, isReadable: boolean][] = [
    ["1.3.14", "1.4.13", true],
    ["1.3.14", "1.5.15", false],
    ["1.4.13", "1.7.216", true],
    ["1.5.15", "1.8.222", false],
    ["1.6.0", "1.8.222", false],
    ["1.6.567", "1.10.26", true],
    ["1.7.216", "1.5.15", false],
    ["1.7.216", "1.7.50", true],
    ["1.5.15", "1.5.12", false],
    ["1.8.222", "1.8.180", false],
    ["1.11.24", "1.10.26", true],
    ["1.1.7", "0.15.3", false],
    ["0.15.3", "0.15.1", true],
  ];
  for (const [from, to, isReadable] of cases)
    it(`from ${from} is ${isReadable ? "read" : "not read"} by ${to}`, () => {
      assert.equal(whyStateIsUnreadable(real(from), real(to)) === undefined, isReadable);
    });

  it("is read by the release that wrote it", () => {
    for (const { since } of marathonStateRows)
      assert.equal(whyStateIsUnreadable(real(since), real(since)), undefined);
  });
});

describe("an edit of Marathon", () => {
  const apps = [{ id: "/web", cmd: "serve" }];
  const withMarathon = (version: string, image?: string) => ({ marathon: { version, image }, apps });
  const outcome = (from: object, to: object) => {
    const { losses, dangers, operations } = edit(from, to);
    return {
      lost: losses.filter(({ certainty }) => certainty === "certain").map(({ what }) => what),
      dangers,
      apps: operations.filter(({ kind }) => kind === "app").map(({ operation }) => operation),
    };
  };
  const lost = ["marathon-state", "app-tasks", "app-scale"];

  it("is a danger if the successor cannot read the state", () => {
    for (const to of [withMarathon("1.5.15"), withMarathon("1.7.216", "simulator")])
      assert.deepEqual(outcome(withMarathon("1.7.216"), to), {
        lost,
        dangers: ["marathon-state-loss"],
        apps: [],
      });
  });

  it("touches no app if the successor can", () => {
    const harmless = { lost: [], dangers: [], apps: [] };
    assert.deepEqual(outcome(withMarathon("1.7.216"), withMarathon("1.8.222")), harmless);
    assert.deepEqual(
      outcome(withMarathon("1.7.216", "simulator"), withMarathon("1.4.13", "simulator")),
      harmless,
    );
  });

  it("ends the tasks if it removes Marathon", () => {
    assert.deepEqual(outcome(withMarathon("1.7.216"), {}), {
      lost,
      dangers: ["marathon-state-loss"],
      apps: ["delete"],
    });
  });

  it("names the apps of a group, and replaces only the one that changes", () => {
    const shop = (cmd: string) => ({
      ...withMarathon("1.7.216"),
      apps: [
        {
          id: "/shop",
          apps: [
            { id: "cart", cmd },
            { id: "db", cmd: "serve" },
          ],
        },
      ],
    });
    const tasks = edit(shop("old"), shop("new")).losses.filter(({ what }) => what === "app-tasks");
    assert.deepEqual(
      tasks.map(({ node, certainty }) => `${node} ${certainty}`),
      ["/shop/cart certain", "/shop/db possible"],
    );
  });

  it("is not implied by a new host", () => {
    const on = (...hosts: string[]) => ({ ...withMarathon("1.7.216"), target: { kind: "ssh", hosts } });
    assert.deepEqual(outcome(on("192.0.2.1"), on("192.0.2.1", "192.0.2.2")).apps, []);
  });
});
