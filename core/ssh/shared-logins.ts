// A login takes several round trips, and some hosts limit how many they accept. So the steps of one operation share theirs.
import { AsyncLocalStorage } from "node:async_hooks";
import { isDeepStrictEqual } from "node:util";
import type { Reachable } from "./login";

interface Link {
  readonly host: Reachable;
  /** Adds a user. The connection ends when each of them has called `close`. */
  retain(): void;
  isUsable(signal: AbortSignal | undefined): Promise<boolean>;
  close(): Promise<void>;
}

interface Scope<L> {
  readonly links: L[];
  isOver: boolean;
}

export class SharedLogins<L extends Link> {
  readonly #scope = new AsyncLocalStorage<Scope<L>>();

  async during<T>(work: () => Promise<T>): Promise<T> {
    const scope: Scope<L> = { links: [], isOver: false };
    try {
      return await this.#scope.run(scope, work);
    } finally {
      scope.isOver = true;
      await Promise.all(scope.links.splice(0).map((link) => link.close()));
    }
  }

  async linkTo({ key, login }: Reachable, logIn: () => Promise<L>, signal?: AbortSignal): Promise<L> {
    const scope = this.#scope.getStore();
    const known = scope?.links.findLast(
      ({ host }) => host.key === key && isDeepStrictEqual(host.login, login),
    );
    if (known !== undefined) {
      known.retain();
      // Since the last step, an update may have rebooted the host, or added the user to Docker's group.
      if (await known.isUsable(signal)) return known;
      await known.close();
    }
    const link = await logIn();
    if (scope?.isOver === false) {
      link.retain();
      scope.links.push(link);
    }
    return link;
  }
}
