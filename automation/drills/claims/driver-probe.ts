// A scheduler that holds its offers and one that is stuck in a callback look the same to Mesos. libmesos runs the
// callbacks in the process that also answers HTTP requests for its pid, so a request tells them apart.
// Source: apache/mesos src/sched/sched.cpp, 3rdparty/libprocess/src/process.cpp.
import { get } from "node:http";
import { BlockList, isIPv4 } from "node:net";
import { ownUserAgent } from "../../../core/model/own-requests";
import { answerMilliseconds } from "./activity";

/** `unknown` covers a driver that speaks TLS, or that this machine cannot reach. */
export type DriverState = "free" | "stuck" | "unknown";

/** @param subnet the cluster's own network, outside which nothing is asked */
export async function probeDriver(pid: string, subnet: string): Promise<DriverState> {
  const [, name, host = "", port] = /^([\w-]+)@([\d.]+):(\d{1,5})$/.exec(pid) ?? [];
  if (!isIPv4(host) || Number(port) > 65_535 || !isIn(subnet, host)) return "unknown";
  const ask = (path: string): Promise<"answered" | "silent" | "failed"> =>
    new Promise((resolve) => {
      const signal = AbortSignal.timeout(answerMilliseconds);
      const headers = { "User-Agent": ownUserAgent };
      const request = get({ host, port, path, headers, signal, agent: false }, (response) => {
        resolve("answered");
        response.destroy();
      });
      request.on("error", () => resolve(signal.aborted ? "silent" : "failed"));
    });
  // Another process of the same library serves /version, which shows that the program runs and can be reached.
  const [ofDriver, ofLibrary] = await Promise.all([ask(`/${name ?? ""}/probe`), ask("/version")]);
  if (ofDriver === "answered") return "free";
  return ofDriver === "silent" && ofLibrary === "answered" ? "stuck" : "unknown";
}

function isIn(subnet: string, address: string): boolean {
  const [network = "", bits] = subnet.split("/");
  const list = new BlockList();
  list.addSubnet(network, Number(bits));
  return list.check(address);
}
