import { aclsHave } from "../../../../../core/mesos/changes/acls";
import type { Identity } from "../../http/message";
import { sightOf, type Sight } from "../../security/sight";
import type { AgentFacts } from "../facts";

/** What somebody may see of an agent. */
export function agentSight({ acls, state }: Pick<AgentFacts, "acls" | "state">, who: Identity): Sight {
  return sightOf(acls, who, aclsHave("agentsHideReservations", state.config.tag));
}
