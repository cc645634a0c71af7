import type { ClusterPlan, HostSetupPlan } from "../../model/plan";
import { tasksOn } from "../losses/nodes";
import type { Loss } from "../../model/losses";
import type { Change, Consequence, Reason } from "../../model/changes";
import { list } from "../../base/text";
import { readdressedHosts, sshHostsOf } from "../../model/host-moves";
import { isSameHost } from "../../model/logical-names";

/** Describes changes to the set-up of the hosts that stay. New ports and peers are left out, as they follow from the nodes. */
export function hostChanges(before: ClusterPlan, after: ClusterPlan): Change[] {
  const earlier = new Map(before.setups.map((setup) => [setup.host, setup]));
  const hostsWhere = (differs: (was: HostSetupPlan, is: HostSetupPlan) => boolean): HostSetupPlan[] =>
    after.setups.filter((is) => differs(earlier.get(is.host) ?? is, is));
  const isOnGoogle = after.hosts.some((host) => host.kind === "ssh" && host.machine !== undefined);
  const found: { readonly what: string; readonly key: string; readonly effect: Consequence }[] = [];

  for (const host of readdressedHosts([before], after)) {
    const what = `${host.key} has a new address: ${sshHostsOf(before).find((old) => isSameHost(old, host))?.ip ?? ""} -> ${host.ip}`;
    const text = `the containers on ${host.key} are recreated, and keep their volumes`;
    found.push({ what, key: "target", effect: { about: "endpoints", text } });
  }
  const [guarded] = hostsWhere((was, is) => (was.firewall === undefined) !== (is.firewall === undefined));
  if (guarded !== undefined) {
    const [what, text] = guarded.firewall
      ? ["unmanaged -> managed", "firewall rules close the cluster's ports to other machines"]
      : ["managed -> unmanaged", "the firewall rules that close the cluster's ports are removed"];
    found.push({ what, key: "target.firewall", effect: { about: "endpoints", text } });
  }
  const isStrict = ({ setups }: ClusterPlan): boolean =>
    setups.some(({ firewall }) => firewall?.servicePorts !== undefined);
  const haveBalancer = [before, after].every(({ containers }) =>
    containers.some(({ role }) => role === "load-balancer"),
  );
  if (guarded === undefined && haveBalancer && isStrict(before) !== isStrict(after)) {
    const [what, text] = isStrict(after)
      ? ["managed -> strict", "the apps' service ports are closed to other machines"]
      : ["strict -> managed", "the apps' service ports are opened to other machines"];
    found.push({ what, key: "target.firewall", effect: { about: "endpoints", text } });
  }
  const [prepared] = isOnGoogle ? [] : hostsWhere((was, is) => was.prepare !== is.prepare);
  if (prepared !== undefined) {
    const [what, text] = prepared.prepare
      ? ["false -> true", "missing software is installed on the hosts"]
      : ["true -> false", "sshd gets its former limits back; installed software stays"];
    found.push({ what, key: "target.prepare", effect: { about: "data", text } });
  }
  const rebooted = hostsWhere((was, is) => !was.needs.cgroupV1 && is.needs.cgroupV1 && is.prepare);
  if (rebooted.length > 0) {
    const what = `cgroup v1 on ${list(rebooted.map(({ host }) => host))}`;
    found.push({ what, key: "agents", effect: { about: "endpoints", text: reboot } });
  }

  if (found.length === 0) return [];
  const reasons = found.map(({ what, key }): Reason => {
    const [from = "", to = ""] = what.replace(/^.*: /, "").split(" -> ");
    if (key === "agents") return { what, key, edit: { action: `Switch to ${what}`, follows: [key] } };
    const action =
      key === "target" ? `Give the host ${what.split(" ")[0] ?? ""} a new address` : "Update the hosts";
    return { what, key, edit: { action, settings: [{ key, from, to }] } };
  });
  const losses = before.containers
    .filter(({ role, host }) => role === "agent" && rebooted.some((setup) => setup.host === host))
    .flatMap((agent) => tasksOn(agent, before))
    .map((held): Loss => ({ ...held, certainty: "possible", why: reboot }));
  const consequences = found.map(({ effect }) => ({ ...effect, brief: `${effect.text}.` }));
  return [{ subject: "hosts", reasons, touched: [], consequences, dangers: [], losses, kept: [] }];
}

const reboot = "a host that has cgroup v2 reboots";

export function vacatedHosts(before: ClusterPlan, after: ClusterPlan): string[] {
  const hosts = new Set(before.containers.map(({ host }) => host));
  for (const { host } of after.containers) hosts.delete(host);
  return [...hosts];
}
