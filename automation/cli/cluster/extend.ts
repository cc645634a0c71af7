import { after } from "../../../core/records/expiry";
import { extendCluster } from "../../../core/lifetime/lease";
import { keepInProject } from "../../clusters/machines/project";
import { answer, warn } from "../messages";

/** `mesos-matrix extend NAME --ttl 8h`: keeps the cluster for at least that long from now. */
export async function extendCommand(
  name: string,
  { ttl, json }: { readonly ttl: number; readonly json?: boolean },
): Promise<number> {
  const expires = await extendCluster(name, after(new Date(), ttl));
  const warning = await keepInProject(name);
  if (warning !== undefined) warn(warning);
  const end = expires === undefined ? "never expires: it runs until you remove it" : `lives until ${expires}`;
  answer({ json }, { cluster: name, expires }, `${name} ${end}\n`);
  return 0;
}
