import { ownUserAgent } from "../../../core/model/own-requests";
import type { LogLine } from "./evidence";

/** Mesos logs each request, and from 1.7 on some responses too. Source: apache/mesos src/common/http.cpp. */
const request = /\] HTTP (\w+) for (\S+) from (\S+?)(: '|$| with )/;
const operatorCall = /\] Processing (?:call (?:GET_|READ_FILE)|GET_\w+ call)/;
const zookeeperProbe = /Processing (?:srvr|ruok|mntr) command from (\S+)/;
const zookeeperSocket = /(?:Accepted|Closed) socket connection (?:from|for client) (\S+)/;

/** Removes the lines that a node logged because mesos-matrix queried it. The test's own requests stay. */
export function withoutOwnRequests(log: readonly LogLine[]): LogLine[] {
  const probes = new Set(log.flatMap(({ text }) => zookeeperProbe.exec(text)?.[1] ?? []));
  /** The addresses whose latest request was ours. */
  const ours = new Set<string>();
  let openCalls = 0;
  const isOurs = (text: string): boolean => {
    const [, method, , client, rest] = request.exec(text) ?? [];
    if (client !== undefined) {
      if (rest === ": '") return ours.has(client);
      if (!text.includes(`User-Agent='${ownUserAgent}'`)) {
        ours.delete(client);
        // A call that the master redirected logs no second line, which must not hide the test's.
        if (method === "POST" && / for \S*\/api\/v1 /.test(text)) openCalls = 0;
        return false;
      }
      ours.add(client);
      if (method === "POST") openCalls++;
      return true;
    }
    if (openCalls > 0 && operatorCall.test(text)) return openCalls-- > 0;
    return zookeeperProbe.test(text) || probes.has(zookeeperSocket.exec(text)?.[1] ?? "");
  };
  return log.filter(({ text }) => !isOurs(text));
}
