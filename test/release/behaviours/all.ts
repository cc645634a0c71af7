import type { Behaviour } from "./behaviour";
import { archives } from "./archives";
import { checks } from "./checks";
import { commandExecutor } from "./command-executor";
import { defaultExecutor } from "./default-executor";
import { dockerExecutor } from "./docker-executor";
import { fetcher } from "./fetcher";
import { healthChecks } from "./health-checks";
import { ownRules } from "./own-rules";

const subjects: Readonly<Record<string, readonly Behaviour[]>> = {
  fetcher,
  archives,
  "health checks": healthChecks,
  checks,
  "command executor": commandExecutor,
  "default executor": defaultExecutor,
  "Docker executor": dockerExecutor,
  "unlike Mesos": ownRules,
};

/**
 * All test cases for the Mesos fetcher, task checks and executors. Each title is prefixed with the name of
 * the component under test.
 */
export const behaviours: readonly Behaviour[] = Object.entries(subjects).flatMap(([subject, list]) =>
  list.map((behaviour) => ({ ...behaviour, title: `${subject}: ${behaviour.title}` })),
);
