import assert from "node:assert/strict";
import { exhaustedZone, refusalOfUpdate } from "../../../core/gcp/refusals";
import type { EngineEvent, Stack, UpOptions } from "@pulumi/pulumi/automation";
import { makeHostsStack, type PoolOrder } from "../../../automation/clusters/machines/machines-stack";
import * as stacks from "../../../core/pulumi/stack";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { resource } from "../state/fixtures";
import { gcpTarget } from "../gcp-fixtures";

const target = gcpTarget({ count: 3 });
const [b = "", c = "", d = ""] = target.zones;
const stockOut = (zone: string): string =>
  `h1: The zone 'projects/p/zones/${zone}' does not have enough resources available to fulfill the request.`;

describe("a zone without machines", () => {
  const machine = useFakeMachine();
  const existing = (host: string) =>
    resource("gcp:compute/instance:Instance", `c/${host}`, {
      inputs: { zone: d, scheduling: { maxRunDuration: { seconds: 900 } } },
    });

  /** Lists each update's zones and lifetimes, and the machines that it replaces. The last item is the outcome. */
  async function updates(
    exhausted: readonly string[],
    hosts: string[],
    more: object = {},
  ): Promise<string[]> {
    const tried: string[] = [];
    machine.addStack("c", { resources: hosts.map(existing) });
    replace(stacks, "openStack", (_name, program) => {
      const up = async ({ onEvent, replace: replaced = [] }: UpOptions): Promise<unknown> => {
        const all = Object.entries((await program()) as Record<string, { zone: string; ttl: number }>).sort();
        tried.push(
          [...all.map(([, { zone, ttl }]) => `${zone} ${ttl}`), ...replaced.map((urn) => urn.slice(-2))].join(
            ", ",
          ),
        );
        const full = all.find(([host, { zone }]) => !hosts.includes(host) && exhausted.includes(zone))?.[1];
        if (full === undefined) return {};
        onEvent?.({ diagnosticEvent: { severity: "error", message: stockOut(full.zone) } } as EngineEvent);
        throw new Error("update failed");
      };
      return { stack: { up } as Stack };
    });
    const program = machine.file("hosts.js", "exports.makeHosts = ({ placements }) => placements;");
    const order = { name: "c", target: { ...target, ttl: 600 }, ownership: { run: "r" }, program, ...more };
    const progress = { signal: new AbortController().signal, onProgress: () => undefined };
    const { kind } = await makeHostsStack(order as PoolOrder, progress);
    return [...tried, kind];
  }

  it("is followed by the next, and the existing machines stay as they are", async () => {
    assert.deepEqual(await updates([d], ["h1"]), [
      `${b} 600, ${c} 600, ${d} 600`,
      `${d} 900, ${c} 600, ${b} 600`,
      "ready",
    ]);
    assert.deepEqual((await updates(target.zones, [])).slice(3), ["precondition"]);
  });

  it("is no reason to touch other machines than one that has stopped answering", async () => {
    const replacement = { host: "h2", ttl: 60 };
    assert.deepEqual(await updates([d], ["h1", "h2", "h3"], { replacement }), [
      `${d} 900, ${c} 60, ${d} 900, h2`,
      "ready",
    ]);
  });

  it("is recognised in both of Google's wordings", () => {
    const detailed = `A e2-standard-2 VM instance is currently unavailable in the ${c} zone. Consider the ${d} zone(s)`;
    assert.deepEqual([stockOut(b), detailed, "Error 503: Internal error"].map(exhaustedZone), [
      b,
      c,
      undefined,
    ]);
  });

  it("makes the update of a lasting cluster name the key zones", () => {
    assert.match(
      refusalOfUpdate(target, [stockOut(b)]) ?? "",
      /no e2-standard-2 machines left in europe-west1-b\.\n.*zones:/,
    );
  });
});
