// JavaScript reads a key that does not exist as undefined, so a guessed name would fail without advice, or not at all.
import { argumentProblem } from "../../core/system/argument-checks";
import { ConfigError } from "../../core/validation/problem";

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
  upCluster: { ...addresses, "write destroyCluster(name) instead, from mesos-matrix/automation": endings },
  connectCluster: { ...addresses, "write close() instead": endings },
  runMatrix: {
    "write exitCode === 0 instead": "ok passed success",
    'write cells.filter((cell) => cell.verdict !== "passed") instead': "failed failures",
    "write cells instead": "results",
  },
} satisfies Record<string, Guesses>;

/** Makes it an error to read a likely wrong name from the result of `call`. A script may still set that name itself. */
export function refuseWrongNames<Result extends object>(call: keyof typeof guesses, result: Result): Result {
  for (const [remedy, names] of Object.entries(guesses[call]))
    for (const name of names.split(" ").filter((one) => !(one in result)))
      Object.defineProperty(result, name, {
        configurable: true,
        get: () => {
          throw new ConfigError([argumentProblem(call, [name], `the result has no ${name}`, remedy)]);
        },
        set: (value: unknown) => {
          Object.defineProperty(result, name, { value, writable: true, enumerable: true });
        },
      });
  return result;
}
