import type { Fact } from "../fact";

const source = "mesos-matrix images/mesos/jni/README.md";

/** The differences between the libmesos that we provide to JVM frameworks and a libmesos built from source. */
export const libmesosLimits: readonly Fact[] = [
  { fact: "MesosSchedulerDriver is the release's own driver; V0Mesos is our adapter on top of it", source },
  {
    fact: "MesosExecutorDriver and ZooKeeperState are ours and the same for all releases, so they show none of Mesos' bugs",
    source,
  },
  {
    fact: "V1Mesos, the replicated log (Log, LogState) and LevelDBState throw UnsupportedOperationException",
    source,
  },
];
