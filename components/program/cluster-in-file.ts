// Reads the cluster of a cluster file or of a stack's config, for a script that uses it outside that stack.
import { parseCluster } from "../../core/config/cluster/cluster-file";
import {
  diskFiles,
  loadClusterFile,
  parseWithoutFiles,
  readConfigText,
  readNamedCluster,
  stackOfFile,
  withFiles,
  withPassphrase,
} from "../../core/config/files/load";
import { withLocatedFiles } from "../../core/config/files/files-beside";
import { documentKind } from "../../core/config/files/wrong-kind";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { readSource } from "../../core/config/yaml/source";
import type { ClusterOverrides } from "../../core/model/spec/cluster-overrides";
import { withoutLines } from "../../core/system/argument-checks";

/**
 * Like `loadClusterFile`, but also reads a `Pulumi.<stack>.yaml`, and decrypts its secrets.
 * @param runsProgram whether a stack's cluster is what its program declares. That program itself needs only the config.
 * @throws ConfigError
 */
export function loadClusterOrStack(
  file: string,
  overrides?: ClusterOverrides,
  runsProgram = true,
): ClusterSpec {
  const stack = stackOfFile(file);
  if (stack === undefined || documentKind(readSource(readConfigText(file), file).value) !== undefined)
    return loadClusterFile(file, overrides);
  const program = runsProgram ? withPassphrase.evaluate(file) : undefined;
  // Validate the file as it is written first, because the text below has other line numbers.
  if (program === undefined) parseWithoutFiles(readConfigText(file), file);
  const named = readNamedCluster(file, { ...withPassphrase, evaluate: () => program });
  const text = JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster: named.view.value });
  const spec = withoutLines(file, () => parseCluster(text, file, { defaultName: stack, overrides, named }));
  return withFiles(program ? withLocatedFiles(spec, named.locate) : spec, diskFiles(file), file);
}
