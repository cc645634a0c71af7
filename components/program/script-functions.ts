// If a script imports one of these from `mesos-matrix`, Node tells it to take the name from the default export. This makes
// that advice work. They are no named exports, which would be ambiguous in a module that re-exports both of ours.
const names = [
  "connectCluster",
  "destroyCluster",
  "formatReport",
  "previewCluster",
  "readMatrixFile",
  "readReport",
  "runMatrix",
  "startCluster",
  "upCluster",
  "withCluster",
] as const;

type ScriptFunctions = Readonly<Record<(typeof names)[number], (...args: unknown[]) => unknown>>;

/** Adds hidden functions to a module's exports, which call those of `mesos-matrix/automation` after a warning. */
export function forwardScriptFunctions(moduleExports: object): void {
  for (const name of names) {
    const forward = (...args: unknown[]): unknown => {
      process.emitWarning(`import ${name} from "mesos-matrix/automation", not from "mesos-matrix"`);
      // eslint-disable-next-line @typescript-eslint/no-require-imports -- a Pulumi program must not load that module
      return (require("mesos-matrix/automation") as ScriptFunctions)[name](...args);
    };
    Object.defineProperty(moduleExports, name, { value: forward });
  }
}
