import { aclRow } from "../../mesos/changes/acls";
import type { MesosRole } from "../../mesos/flags/flags";
import { isMapping } from "../../base/json";
import type { Finding } from "../../validation/fault";
import { printable } from "../../base/text";

/** The permissions that a cluster needs to become ready, each paired with an ACL entry that grants it to everyone. */
const NEEDED: readonly {
  readonly acl: string;
  readonly role?: MesosRole;
  readonly why: string;
  readonly rule: string;
}[] = [
  {
    acl: "register_agents",
    role: "master",
    why: "no agent may register",
    rule: '"register_agents": [{"principals": {"type": "ANY"}, "agents": {"type": "ANY"}}]',
  },
  {
    acl: "get_endpoints",
    why: "no one may read /metrics/snapshot, which the readiness check needs",
    rule: '"get_endpoints": [{"principals": {"type": "ANY"}, "paths": {"values": ["/metrics/snapshot"]}}]',
  },
];

/** Reports ACLs that are invalid JSON, or that lock out the cluster's own agents or the readiness probes. */
export function aclFinding(role: MesosRole, version: string, text: string): Finding | undefined {
  let acls: unknown;
  try {
    acls = JSON.parse(text);
  } catch (error) {
    // Strip the quoted input from Node's error message, because the input may be a secret.
    const why = error instanceof Error ? printable(error.message.replace(/, (?:\.{3})?".*$/s, "")) : "";
    return { message: `the ACLs are not valid JSON (${why})`, remedy: "fix the JSON" };
  }
  if (!isMapping(acls) || acls.permissive !== false) return undefined;
  const missing = NEEDED.filter(
    (need) =>
      (need.role ?? role) === role && aclRow(need.acl, version) !== undefined && acls[need.acl] === undefined,
  );
  if (missing.length === 0) return undefined;
  return {
    message: `with "permissive": false and without ${missing.map(({ acl }) => acl).join(" and ")}, ${missing.map(({ why }) => why).join(", and ")}`,
    remedy: `add ${missing.map(({ rule }) => rule).join(", ")}`,
  };
}
