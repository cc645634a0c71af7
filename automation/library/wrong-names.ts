// JavaScript reads a key that does not exist as undefined, so a guessed name would fail without advice, or not at all.

/** Maps each remedy to the names that scripts guess for it. */
type Guesses = Readonly<Record<string, string>>;

const endings = "close delete destroy disconnect dispose down remove shutdown stop teardown";
const addresses: Guesses = {
  "write leaderUrl instead": "address endpoint leader master masterUrl url",
  "write endpoints.masters instead": "masters masterUrls",
  "write endpoints.agents instead": "agents agentUrls",
  "write endpoints.zookeeper instead": "zk zkUrl zookeeper zookeeperUrl",
};

const guesses = {
  startCluster: {
    ...addresses,
    "write stop() instead": endings,
    "write killNode instead": "kill stopNode",
    'write killNode("leader") instead': "killLeader killMaster",
    "write killNode instead, with a name such as agent-1": "killAgent",
    "write startNode instead": "restart restartNode start",
    "remove it: the cluster is ready once startCluster has resolved":
      "ready wait waitForReady waitUntilReady",
  },
  upCluster: {
    ...addresses,
    "write destroyCluster(name) instead, from mesos-matrix/automation": "destroy down",
  },
  connectCluster: { ...addresses, "write close() instead": endings },
  runMatrix: {
    "write exitCode === 0 instead": "ok passed success",
    'write cells.filter((cell) => cell.verdict !== "passed") instead': "failed failures",
    "write cells instead": "results",
  },
} satisfies Record<string, Guesses>;

/**
 * Warns if a script reads a likely wrong name from the result of `call`. The value stays undefined, because a script may
 * be testing for that name.
 */
export function warnOfWrongNames<Result extends object>(call: keyof typeof guesses, result: Result): Result {
  const remedies = new Map(
    Object.entries(guesses[call]).flatMap(([remedy, names]) =>
      names.split(" ").flatMap((name) => (name in result ? [] : [[name, remedy] as const])),
    ),
  );
  const warn = (name: string): void => {
    const remedy = remedies.get(name);
    if (remedy === undefined) return;
    remedies.delete(name);
    // Node would print a warning only on the next tick, by which time a call of `undefined` may have ended the process.
    process.stderr.write(`warning: the result of ${call} has no ${name}\n  ${remedy}\n`);
  };
  // With getters, `"close" in cluster` would be true. Data gets them nevertheless, because a proxy cannot be cloned.
  if (Symbol.asyncDispose in result)
    return new Proxy(result, {
      get: (target, name): unknown => {
        if (typeof name === "string" && !(name in target)) warn(name);
        return Reflect.get(target, name);
      },
    });
  for (const name of remedies.keys())
    Object.defineProperty(result, name, {
      configurable: true,
      get: () => warn(name),
      set: (value: unknown) => {
        Object.defineProperty(result, name, { value, writable: true, enumerable: true });
      },
    });
  return result;
}
