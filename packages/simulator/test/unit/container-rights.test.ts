import assert from "node:assert/strict";
import { mayUseContainer } from "../../src/agent/containers/container-rights";
import { NestedContainers } from "../../src/agent/containers/nested";
import { containersResponse } from "../../src/agent/views/operator-views";
import { readAcls } from "../../src/security/acls";
import { sightOf } from "../../src/security/sight";
import type { JsonObject } from "../../src/wire/json";
import { framework, NOW, taskInfo } from "./fixtures";
import { TestAgent } from "./test-agent";
import { needsLinux } from "../../../../test/helpers/needs";

const ANY = { type: "ANY" };
const NONE = { type: "NONE" };

/** ACLs that let everybody do something to what is of the user web only. */
const onlyWeb = (...actions: string[]): JsonObject =>
  Object.fromEntries(
    actions.map((action) => [
      action,
      [
        { principals: ANY, users: { values: ["web"] } },
        { principals: NONE, users: ANY },
      ],
    ]),
  );

/** An agent with an executor for the user web and one for db. */
function agent(tag: string): TestAgent {
  const one = new TestAgent({ tag }).registered();
  for (const user of ["web", "db"]) {
    one.run(taskInfo(user), framework({ id: { value: user }, user }));
  }
  return one;
}

/** Whether a call may do something below the executor of a user; as whom its command runs. */
function may(tag: string, acls: JsonObject, type: string, of: string, user?: string): boolean {
  const { state } = agent(tag);
  const executor = [...state.executors.values()].find((known) => known.framework.user === of);
  const id = { value: "nested", parent: { value: executor?.containerId ?? "alone" } };
  const read = readAcls(tag, acls, () => undefined);
  return mayUseContainer(tag, read, { principal: "x" }, { type, id, executor, user });
}

describe("ACLs about containers of simulated agents", () => {
  it("name the users of the executors that they are below", () => {
    for (const [type, acl] of [
      ["WAIT_NESTED_CONTAINER", "wait_nested_containers"],
      ["KILL_CONTAINER", "kill_nested_containers"],
      ["REMOVE_NESTED_CONTAINER", "remove_nested_containers"],
      ["ATTACH_CONTAINER_INPUT", "attach_containers_input"],
      ["ATTACH_CONTAINER_OUTPUT", "attach_containers_output"],
      ["LAUNCH_NESTED_CONTAINER", "launch_nested_containers_under_parent_with_user"],
      ["LAUNCH_NESTED_CONTAINER_SESSION", "launch_nested_container_sessions_under_parent_with_user"],
      ["LAUNCH_NESTED_CONTAINER_SESSION", "attach_containers_output"],
    ] as const) {
      const answers = ["web", "db"].map((of) => may("1.11.0", onlyWeb(acl), type, of));
      assert.deepEqual(answers, [true, false], `${type} ${acl}`);
    }
  });

  it("name the users that commands run as", () => {
    for (const [type, acl] of [
      ["LAUNCH_CONTAINER", "launch_nested_containers_as_user"],
      ["LAUNCH_NESTED_CONTAINER_SESSION", "launch_nested_container_sessions_as_user"],
    ] as const) {
      const answers = ["web", "root"].map((user) => may("1.11.0", onlyWeb(acl), type, "db", user));
      assert.deepEqual(answers, [true, false], acl);
    }
  });

  it("are asked for a container below no executor from 1.5 on; before, it is not found", () => {
    const acls = onlyWeb("kill_nested_containers");
    assert.deepEqual(
      ["1.4.3", "1.5.0"].map((tag) => may(tag, acls, "KILL_NESTED_CONTAINER", "nobody")),
      [true, false],
    );
  });

  it("guard containers of no executor from everybody or from nobody", () => {
    const acls = readAcls(
      "1.11.0",
      { launch_standalone_containers: [{ principals: { values: ["ops"] }, users: ANY }], permissive: false },
      () => undefined,
    );
    const launch = { type: "LAUNCH_CONTAINER", id: { value: "alone" }, executor: undefined };
    assert.deepEqual(
      ["ops", "x"].map((principal) => mayUseContainer("1.11.0", acls, { principal }, launch)),
      [true, false],
    );
  });

  needsLinux.it("hide containers, with those that are below them", () => {
    const { state } = agent("1.11.0");
    const nested = new NestedContainers(state);
    for (const executor of state.executors.values()) {
      const id = { value: `below-${executor.framework.user}`, parent: { value: executor.containerId } };
      nested.add({ id, key: id.value, session: false, sandbox: "", cwd: "", env: {} });
    }
    nested.add({ id: { value: "alone" }, key: "alone", session: false, sandbox: "", cwd: "", env: {} });
    const acls = {
      ...onlyWeb("view_containers"),
      view_standalone_containers: [{ principals: NONE, users: ANY }],
    };
    const sight = (given: JsonObject) =>
      sightOf(
        readAcls("1.11.0", given, () => undefined),
        { principal: "x" },
        true,
      );
    const shown = (given: JsonObject): string[] => {
      const call = { get_containers: { show_nested: true, show_standalone: true } };
      const { containers } = containersResponse(state, nested, call, NOW, sight(given)) as unknown as {
        containers: { container_id: { value: string } }[];
      };
      return containers.map(({ container_id }) => container_id.value);
    };
    assert.deepEqual(shown(acls), ["below-web"]);
    assert.deepEqual(shown({}), ["below-web", "below-db", "alone"]);
  });
});
