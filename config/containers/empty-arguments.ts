import type { Finding, Path } from "../problems/fault";
import { show } from "../problems/wording";
import type { ClusterSpec } from "../spec";
import { interpolated } from "./variables";

/** Finds the arguments whose variables are all empty in this cluster. The Docker provider refuses an empty argument. */
export function emptyArguments(spec: ClusterSpec): (Finding & { readonly path: Path })[] {
  const lacking = lackingFeatures(spec);
  const values = Object.fromEntries(lacking.map(([name]) => [name, ""]));
  return (spec.containers ?? []).flatMap(({ name, entrypoint, command, healthcheck }) =>
    Object.entries({ entrypoint, command, healthcheck: healthcheck?.test ?? [] }).flatMap(([key, argv]) =>
      argv.flatMap((argument, i) => {
        const feature = lacking.find(([variable]) => argument.includes(variable))?.[1];
        if (feature === undefined || interpolated(argument, values) !== "") return [];
        const flag = /^--[\w.-]+$/.exec(argv[i - 1] ?? "")?.[0] ?? "--flag";
        return {
          path: ["containers", name, key],
          message: `${show(argument)} is empty in a cluster without ${feature}, and an argument cannot be empty`,
          cure: `write ${flag}=${argument} as one argument, or remove it`,
        };
      }),
    ),
  );
}

/** Lists the variables that are empty in a cluster, each with what it lacks for them. */
function lackingFeatures(spec: ClusterSpec): (readonly [variable: string, feature: string])[] {
  const features = [
    ["PRINCIPAL", "authentication", spec.authentication === true],
    ["CA_FILE", "tls", spec.tls === true],
    ["MARATHON", "marathon", spec.marathon !== undefined],
    ["DNS", "mesosDns", spec.mesosDns !== undefined],
    ["LB", "loadBalancer", spec.loadBalancer !== undefined],
  ] as const;
  return features.filter(([, , has]) => !has).map(([name, feature]) => [`MESOS_MATRIX_${name}`, feature]);
}
