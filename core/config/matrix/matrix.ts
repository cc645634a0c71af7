// Impure.
import { IMAGES } from "../../validation/field-rules";
import { advise } from "../../base/advice";
import { mergeSimilar } from "../../validation/repeated-faults";
import { type Axis, cellView, readAxes } from "../axes/axes";
import { type Coordinates, describe, readCells } from "../axes/cells";
import { buildCluster, checkCluster } from "../cluster/cluster";
import { stemOf } from "../cluster/cluster-file";
import { cellDrill, drillFaults, drillNotes } from "./cell-drills";
import { buildMounts } from "../fields/mounts";
import { unlistedNodes } from "../fields/unlisted-versions";
import type { FlagCheckOptions } from "../flags/flag-check";
import { parseDuration } from "../../validation/duration";
import { type Fault, viewAt } from "../../validation/fault";
import { matrixFileSchema, matrixFrame, type TestInput } from "../files/file-schema";
import { equivalentValues, ineffectiveAxes, replacedFaults } from "../axes/axes-without-effect";
import { withLocatedFiles } from "../files/files-beside";
import { clusterFileOf, type NamedCluster, secretsIn, withNamedCluster } from "../files/named-cluster";
import { withCoercedValues } from "../../validation/coercion";
import { checkSchema } from "../../validation/schema-check";
import { nearestName } from "../../validation/name";
import { imageUses, unversionedImageFaults, type ImageUse } from "../cluster/shared-images";
import { reviewCluster } from "../compatibility/review";
import { ConfigError } from "../../validation/problem";
import { readSource } from "../yaml/source";
import type { CellSpec, MatrixSpec, TestSpec, UpgradeTarget } from "../../model/spec/spec";
import { buildEnv } from "../flags/spec-values";
import { isMapping } from "../../base/json";
import { shellSyntaxWarnings, unexpandedVariables } from "./shell-words";
import { wrongKind } from "../files/wrong-kind";
import { testAddressFaults } from "../containers/container-rules";
import { withLeaderAddressFor } from "../../model/spec/leader-address";
import { untestedValues } from "../../model/spec/untested-values";
import { builtImage } from "../containers/containers";
import { withComposeFile } from "../compose/expand";
import type { WithCompose } from "../compose/request";
import { composeOnDisk } from "../compose/run";
import { testServiceFaults, serviceSettings, withTestService } from "./test-service";
import { buildRunOn, runOnFaults } from "../targets/run-on";
import {
  afterUpgrade,
  buildUpgradeTarget,
  targetName,
  upgradedCluster,
  upgradeFaults,
  upgradeNotes,
  upgradesInPlace,
  upgradeTarget,
  withUpgradeReview,
} from "./upgrade";

const TEST_TIMEOUT = 600;
const UPGRADE_AFTER = 5;

export interface MatrixOptions extends FlagCheckOptions, WithCompose {
  /** Reads the file that `cluster` names. Without it, the settings must be written out. */
  readonly readCluster?: (name: string) => NamedCluster;
}

/** Parses a `kind: Matrix` file. Throws a ConfigError that lists every problem. */
export function parseMatrix(text: string, file: string, options: MatrixOptions = {}): MatrixSpec {
  const typed = readSource(text, file);
  const other = wrongKind(withCoercedValues(typed, matrixFileSchema), "Matrix");
  if (other !== undefined) throw new ConfigError(typed.problems([other]));

  const { compose = composeOnDisk(file), readCluster } = options;
  const clusterFile = clusterFileOf(typed);
  const named = clusterFile === undefined ? undefined : readCluster?.(clusterFile);
  const own = withCoercedValues(named ? withNamedCluster(typed, named) : typed, matrixFileSchema);
  const { source, cluster: expand } = withComposeFile(own, viewAt(own, ["cluster"]), (request) =>
    compose(named ? { ...request, files: request.files.map(named.locate) } : request),
  );
  const frame = checkSchema(matrixFrame, source, matrixFileSchema);
  const cluster = expand();
  const written = viewAt(source, ["axes"]);
  // Required cluster fields may be set by an axis. If `axes` is missing or malformed, we therefore cannot tell which
  // required fields are really missing.
  const hasAxes = isMapping(written.value);
  const { axes, faults: axisFaults, notes } = readAxes(written, cluster.value);
  const { cells, faults: cellFaults } = readCells(axes, axisFaults.length === 0, source);
  const name = frame.output?.name ?? nearestName(stemOf(file));
  const faults = [
    ...source.faults,
    ...frame.faults,
    ...axisFaults,
    ...cellFaults,
    ...runOnFaults(viewAt(source, ["runOn"])),
  ];
  const specs: CellSpec[] = [];
  const inCells: Fault[] = [];
  const images: ImageUse[] = [];
  const views = isMapping(cluster.value)
    ? cells.map((cell) => {
        const base = expand(cellView(cluster, axes, cell).value);
        return { cell, view: cellView(base, axes, cell), complete: base.complete };
      })
    : [];
  const besideUnlisted = options.besideUnlisted ?? unlistedNodes(views.map(({ view }) => view));
  const upgradeTo = frame.output?.test.upgrade?.to;
  const target = upgradeTo === undefined ? undefined : buildUpgradeTarget(upgradeTo);
  for (const { cell, view, complete } of views) {
    const { input, faults: wrong, missing } = checkCluster(view, matrixFileSchema, { besideUnlisted });
    inCells.push(...wrong, ...(axisFaults.length > 0 || !hasAxes ? [] : missing));
    if (input === undefined) continue;
    inCells.push(...testAddressFaults(frame.output?.test, view));
    const built = complete(buildCluster(input, input.name ?? name, secretsIn(view.value, named)));
    const located = named ? withLocatedFiles(built, named.locate) : built;
    const spec = cellSpec(axes, cell, withLeaderAddressFor(frame.output?.test, located), target);
    if (upgradeTo !== undefined && (typeof upgradeTo !== "string" || upgradesInPlace(spec.cluster))) {
      const upgraded = viewAt(view, [], upgradeTarget(view.value, upgradeTo));
      const { faults: later } = checkCluster(upgraded, matrixFileSchema, { besideUnlisted });
      inCells.push(...later.map((fault) => afterUpgrade(fault, targetName(upgradeTo))));
    }
    specs.push({ ...spec, ...cellDrill(spec.coordinates, frame.output?.test.drill) });
    images.push(...imageUses(input, view));
  }
  const first = cellView(cluster, axes, cells[0] ?? []).value;
  faults.push(
    ...mergeSimilar(inCells),
    ...unversionedImageFaults(images),
    ...replacedFaults(axes, source),
    ...ineffectiveAxes(axes, first, source),
  );
  const test = frame.output?.test;
  const timeout = parseDuration(test?.timeout ?? "") ?? TEST_TIMEOUT;
  faults.push(...drillFaults({ axes, cells: specs, test, timeout }, source));
  const service = test?.service;
  if (service !== undefined)
    faults.push(...specs.flatMap((spec) => testServiceFaults(service, spec)).slice(0, 1));
  if (faults.length === 0) faults.push(...equivalentValues(axes, specs));
  if (typeof upgradeTo === "string") faults.push(...upgradeFaults(specs, source));
  if (faults.length > 0 || frame.output === undefined) throw new ConfigError(source.problems(faults));
  const settings = testSpec(frame.output.test);
  const { command, build = [] } = settings;
  const runOn = buildRunOn(frame.output.runOn ?? "local");
  const untested = untestedValues(specs);
  return {
    name,
    ...(untested.length > 0 && { untested }),
    ...(runOn.kind !== "local" && { runOn }),
    cells: specs.map((spec) => withTestService(spec, settings)),
    test: settings,
    notes: [
      ...notes,
      ...imageAsVersionWarnings(cluster.value),
      ...shellSyntaxWarnings("build", build),
      ...shellSyntaxWarnings("command", command),
      ...unexpandedVariables(frame.output.test.env),
      ...gradleWarnings(command),
      ...drillNotes(specs),
      ...(typeof upgradeTo === "string" ? upgradeNotes(specs, upgradeTo) : []),
    ],
  };
}

function cellSpec(
  axes: readonly Axis[],
  cell: Coordinates,
  cluster: CellSpec["cluster"],
  target: UpgradeTarget | undefined,
): CellSpec {
  const review = reviewCluster(cluster);
  return {
    coordinates: Object.fromEntries(axes.map(({ name }, i) => [name, cell[i]?.text ?? ""])),
    displayName: describe(axes, cell),
    cluster,
    ...(target === undefined
      ? review
      : {
          upgradeTo: target.to,
          ...(target.build && { upgradeBuild: target.build }),
          ...withUpgradeReview(review, reviewCluster(upgradedCluster(cluster, target)), target.to),
        }),
  };
}

function testSpec({
  command = [],
  service,
  build,
  image,
  timeout,
  env,
  junit,
  parallel,
  framework,
  untested,
  record,
  show,
  mounts,
  upgrade,
}: TestInput): TestSpec {
  return {
    command,
    ...(build === undefined ? {} : { build }),
    image: typeof image === "object" ? builtImage(image.build, "") : image,
    timeout: parseDuration(timeout ?? "") ?? TEST_TIMEOUT,
    env: buildEnv(env),
    ...(service === undefined
      ? { junit: junit?.replace(/^\$\{?MESOS_MATRIX_OUT\}?\//, "") }
      : serviceSettings(service, junit)),
    ...(parallel === false ? { parallel } : {}),
    ...(framework === false ? { framework } : {}),
    ...(untested === "warn" ? { untested } : {}),
    ...(record === false ? { record } : {}),
    ...(show === undefined || show.length === 0 ? {} : { show }),
    ...(upgrade === undefined
      ? {}
      : {
          upgrade: {
            ...buildUpgradeTarget(upgrade.to),
            after: parseDuration(upgrade.after ?? "") ?? UPGRADE_AFTER,
          },
        }),
    ...buildMounts(mounts),
  };
}

/** Warns about `gradle cleanTest test`, which earlier releases of `init` wrote. */
function gradleWarnings([program = "", ...args]: readonly string[]): string[] {
  if (!/(?:^|\/)gradlew?$/.test(program) || !args.includes("cleanTest")) return [];
  return [
    `test.command: Gradle may replay cached tests despite cleanTest, and parallel cells delete each other's results\n  copy command, build and junit from a new file: ${advise("init", "new-matrix.yaml")}`,
  ];
}

/** An axis replaces the short form of `mesos`, so an image's name there would go unnoticed. */
function imageAsVersionWarnings(cluster: unknown): string[] {
  return IMAGES.filter((image) => isMapping(cluster) && cluster.mesos === image).map(
    (image) =>
      `cluster.mesos: "${image}" is ignored, because it is read as a version\n  write mesos: { image: ${image} }`,
  );
}
