import { PreconditionError } from "../../../core/base/errors";
import { after } from "../../../core/model/identity";
import { extendCluster } from "../../../core/lifetime/lease";
import { keepInProject } from "../../clusters/machines/project";
import { answer } from "../messages";

/** `mesos-matrix extend NAME --ttl 8h`: keeps the cluster for at least that long from now. */
export async function extendCommand(
  name: string,
  { ttl, json }: { readonly ttl: number; readonly json?: boolean },
): Promise<number> {
  const expires = await extendCluster(name, after(new Date(), ttl));
  const problem = await keepInProject(name);
  if (problem !== undefined)
    throw new PreconditionError(`${problem}\nrepeat the command when Google answers`);
  const end = expires === undefined ? "never expires: it runs until you remove it" : `lives until ${expires}`;
  answer({ json }, { cluster: name, expires }, `${name} ${end}\n`);
  return 0;
}
