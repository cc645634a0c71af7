import { expectedFailure } from "../../../core/connection/failure";
import type { ClusterPlan } from "../../../core/model/plan";
import { type AccessOptions, type ClusterAccess, withAccess } from "../../clusters/access/access";
import { ClusterError } from "../../../core/model/cluster-error";
import { keepOpen, type Opened } from "./open";

/** The tunnels and files that a borrower gets after each fault. All stay until `close`, since a framework may still use them. */
export class Reconnections {
  readonly #opened: Opened<ClusterAccess>[] = [];

  constructor(private readonly warn: (text: string) => void) {}

  /** Resolves to undefined if there is no leader, or the cluster is out of reach. */
  async open(plan: ClusterPlan, options: AccessOptions): Promise<ClusterAccess | undefined> {
    const noLeader = (): Error => new ClusterError("not-ready", `${plan.cluster} has no leading master`);
    try {
      const access = await keepOpen<ClusterAccess>((work) =>
        withAccess(plan, { ...options, noLeader }, work),
      );
      this.#opened.push(access);
      return access.value;
    } catch (error) {
      if (error instanceof ClusterError) return undefined;
      const failure = expectedFailure(error);
      if (failure === undefined) throw error;
      this.warn(`the addresses of ${plan.cluster} may be out of date: ${failure.message}`);
      return undefined;
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#opened.map(({ close }) => close()));
  }
}
