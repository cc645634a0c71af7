// A new certificate replaces its master. So the names of Mesos-DNS are added to a running master's certificate only on
// request, whether an earlier release left them out or the user has added Mesos-DNS since.
import { mesosDnsMasterNames } from "../mesos/services/mesos-dns";
import { same } from "../base/same";
import { certificateFile } from "../model/tls-settings";
import type { ClusterPlan, ContainerPlan, UploadPlan } from "../model/plan";
import { renewalRemedy } from "./withheld-features";

/** Gives a master its deployed certificate, if the new one differs only in the names of Mesos-DNS. */
export function withPreviousCertificate(container: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const wanted = certificateOf(container);
  const previous = certificateOf(old);
  if (container.role !== "master" || wanted === undefined || previous === undefined) return container;
  if (!same(withoutMesosDns(wanted.names), withoutMesosDns(previous.names))) return container;
  const uploads = container.uploads.map((upload) => (upload === wanted.upload ? previous.upload : upload));
  return { ...container, uploads };
}

/** Warns about masters whose certificates lack a name of Mesos-DNS, and says how to renew them. */
export function certificateNotes({ containers, readiness }: ClusterPlan): string[] {
  const leader = readiness.nodes.find(({ role }) => role === "mesos-dns")?.dns?.name;
  if (leader === undefined) return [];
  const served = mesosDnsMasterNames(domainOf(leader));
  const lacking = containers.flatMap((container) => {
    const names = container.role === "master" ? certificateOf(container)?.names : undefined;
    const missing = served.find((name) => names?.includes(name) === false);
    return missing === undefined ? [] : { key: container.key, missing };
  });
  const [first] = lacking;
  if (first === undefined) return [];
  const keys = lacking.map(({ key }) => key).join(", ");
  return [
    `warning: TLS clients cannot verify ${keys} by the names of Mesos-DNS, such as ${first.missing}\n` +
      renewalRemedy("it recreates the masters with new certificates, and keeps their data"),
  ];
}

function certificateOf({
  uploads,
}: ContainerPlan): { upload: UploadPlan; names: readonly string[] } | undefined {
  const upload = uploads.find(({ path }) => path === certificateFile);
  if (upload === undefined || !("generated" in upload) || upload.generated.kind !== "certificate")
    return undefined;
  return { upload, names: upload.generated.names };
}

/** Drops the names of Mesos-DNS, whatever their domain. The planner puts them last. */
function withoutMesosDns(names: readonly string[]): readonly string[] {
  const served = mesosDnsMasterNames(domainOf(names.at(-1) ?? ""));
  return same(names.slice(-served.length), served) ? names.slice(0, -served.length) : names;
}

function domainOf(name: string): string {
  return name.slice(name.indexOf(".") + 1);
}
