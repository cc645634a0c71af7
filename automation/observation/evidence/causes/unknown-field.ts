import { fieldsAdded, knowsField } from "../../../../core/mesos/api/fields";
import { wireChanges } from "../../../../core/mesos/changes/wire";
import { atLeast } from "../../../../core/mesos/versions";
import { failureMessageOf, nodesWithRole, type Cause } from "./cause";

/**
 * The protobuf messages that frameworks build or receive. Other messages are skipped, because their generic
 * field names, such as `status_code`, would cause false matches.
 */
const frameworkMessages = [
  ...["TaskInfo", "FrameworkInfo", "ExecutorInfo"],
  ...["TaskState", "TaskStatus.Reason", "FrameworkInfo.Capability.Type", "Offer.Operation.Type"],
];

/**
 * Detects a test that uses a protobuf field that is missing from this Mesos release. Mesos silently ignores
 * unknown fields, so the only evidence is the test's failure message.
 */
export const unknownField: Cause = {
  id: "unknown-field",
  title: "a field or a value of the API that this release does not have",
  source: "apache/mesos include/mesos/v1/mesos.proto, 3rdparty/stout/include/stout/protobuf.hpp",
  find: (evidence) => {
    const words = new Set(failureMessageOf(evidence.test)?.match(/\w+_\w+/g));
    const mesos = [...nodesWithRole(evidence, "master"), ...nodesWithRole(evidence, "agent")];
    for (const version of new Set(mesos.flatMap((node) => node.version ?? []))) {
      const found = fieldsAdded(version, "master").find(
        ({ of, name }) => words.has(name) && frameworkMessages.includes(of) && !knowsField(name, version),
      );
      if (found !== undefined)
        return `the test names ${found.name}, which Mesos ${version} does not have: it was added in ${found.ranges.at(-1)?.[0] ?? ""}`;
      // Also check for enum values that this Mesos release defines, but that only later releases actually send.
      const later = wireChanges().find(
        ({ since, fact }) => words.has(/ send (\w+)$/.exec(fact)?.[1] ?? "") && !atLeast(version, since),
      );
      if (later !== undefined)
        return `${later.fact} only from ${later.since} on, and this is Mesos ${version}`;
    }
    return undefined;
  },
};
