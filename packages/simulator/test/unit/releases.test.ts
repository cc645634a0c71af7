import assert from "node:assert/strict";
import { allVersions } from "../../../../core/mesos/versions";
import { assertSource } from "../../../../test/unit/mesos/sources";
import { authenticationChanges } from "../../src/releases/authentication";
import { executorChanges } from "../../src/releases/executor-wire";
import { httpChanges } from "../../src/releases/http-wording";
import { jsonFields } from "../../src/releases/json-fields";
import { maintenanceChanges } from "../../src/releases/maintenance";
import { operationChanges } from "../../src/releases/operation-wire";
import { everyCall } from "../../../../core/mesos/api/calls";
import { operatorEvents } from "../../src/releases/operator-events";
import { quotaChanges } from "../../src/releases/quota";
import { registryParts } from "../../src/releases/registry";
import { operatorChanges } from "../../src/releases/operator-wire";
import { schedulerChanges } from "../../src/releases/scheduler-wire";
import { taskChanges } from "../../src/releases/task-life";
import { badRequests } from "../facts/bad-requests";
import { rawRequests } from "../facts/raw-requests";

const tags = allVersions().map(({ tag }) => tag);

const changes = [
  ...authenticationChanges(),
  ...executorChanges(),
  ...httpChanges(),
  ...maintenanceChanges(),
  ...operationChanges(),
  ...operatorChanges(),
  ...quotaChanges(),
  ...schedulerChanges(),
  ...taskChanges(),
];

/** Where every row of the simulator's tables was read. */
const sources: readonly string[] = [
  ...changes,
  ...jsonFields(),
  ...everyCall,
  ...operatorEvents(),
  ...registryParts(),
  ...badRequests,
  ...rawRequests,
].map(({ source }) => source);

describe("the simulator's tables over versions", () => {
  it("cite an address, or a file that stands in its repository, in every row", () => {
    assert.ok(sources.length > 100);
    for (const source of sources) assertSource(source);
  });

  it("name known tags only", () => {
    for (const { since, backports } of changes)
      for (const tag of [since, ...backports]) assert.ok(tags.includes(tag), tag);
  });
});
