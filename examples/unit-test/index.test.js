// Tests index.js with Pulumi's mocks, which need neither Docker nor Pulumi's CLI: node --test
"use strict";
const assert = require("node:assert/strict");
const { it } = require("node:test");
const pulumi = require("@pulumi/pulumi");

void it("declares three masters, and sends the weight to the leader", async () => {
  /** @type {pulumi.runtime.MockResourceArgs[]} */
  const resources = [];
  await pulumi.runtime.setMocks({
    newResource(resource) {
      resources.push(resource);
      return { id: resource.name, state: { ...resource.inputs } };
    },
    call: () => ({}),
  });

  const { weight } = require("./index"); // after setMocks
  const environment = await new Promise((resolve) => void weight.environment.apply(resolve));

  assert.match(environment.MASTER, /^http:\/\/[\d.]+:5050$/);
  assert.equal(resources.filter(({ type }) => type === "mesos:cluster:MesosMaster").length, 3);
});
