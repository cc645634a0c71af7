import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { parseDocument } from "yaml";
import { root } from "./harness";

export const fullStackFile = path.join(root, "Pulumi.full.yaml");
export const projectKey = "mesos-matrix:cluster";

/** The name of the file's app, in Mesos-DNS and on the load balancer. */
export const appName = "web.marathon.mesos";
export const greeting = /Hello from web\.\S+/;

/** Returns the text of the full cluster's stack file with another target, and on request another Mesos version. */
export function fullStack(target: object, version?: string): string {
  const document = parseDocument(readFileSync(fullStackFile, "utf8"));
  assert.equal(document.getIn(["config", projectKey, "target"]), "local");
  document.setIn(["config", projectKey, "target"], target);
  if (version !== undefined) document.setIn(["config", projectKey, "mesos", "version"], version);
  return document.toString();
}

/** These commands fetch the app's page under `mesos-matrix connect NAME --`. */
export const appRequests = {
  balanced: [
    "sh",
    "-c",
    `curl -sSf --max-time 30 --retry 5 -H "Host: ${appName}" "http://$MESOS_MATRIX_LB/"`,
  ],
  // The query uses TCP, because ssh forwards no UDP.
  byName: [
    "sh",
    "-ec",
    `ask() { dig +tcp +short "@\${MESOS_MATRIX_DNS%:*}" -p "\${MESOS_MATRIX_DNS#*:}" "$@"; }
    set -- $(ask _web._tcp.marathon.mesos SRV)
    address=$(ask ${appName} | grep -m 1 -Fx "$(ask "$4")")
    curl -sSf --max-time 30 --noproxy "" --proxy "$MESOS_MATRIX_PROXY" "http://$address:$3/"`,
  ],
};
