import { createRequire } from "node:module";
import * as path from "node:path";
import { packageRoot } from "./paths";

/**
 * The types of the plain JavaScript modules in `core/launch/`. Each script is listed under `files` in
 * package.json, and packages/toolchain/launch-types.js checks these types against the scripts.
 */
export interface Scripts<Decision = unknown> {
  readonly backend: {
    readonly backendUrl: (folder: string) => string;
    readonly folderOf: (url: string) => string | undefined;
  };
  readonly "chosen-tools": { readonly readDecision: () => Decision };
  readonly environment: {
    readonly environmentOf: (decision: Decision) => Record<string, string>;
    readonly markedAsOurs: (variables: Record<string, string>) => Record<string, string>;
  };
  readonly layout: { readonly oldestPulumi: string };
  readonly lock: {
    readonly tryLock: <Holder>(
      file: string,
      text: string,
      liveHolder: (text: string) => Holder | undefined,
    ) => Holder | undefined;
    readonly lockText: (file: string) => string | undefined;
    readonly processExists: (pid: number) => boolean;
  };
  readonly login: {
    readonly accountHome: () => string;
    readonly loginFolder: () => string;
    readonly mayBeLoggedIn: () => boolean;
  };
  readonly "node-version": {
    readonly oldestNode: number;
    readonly packageNodeProblem: () => string | undefined;
  };
  readonly "patches/index": object;
  readonly "patches/source-positions": object;
  readonly "pinned-node": {
    readonly version: string;
    readonly canFetch: boolean;
    readonly cachedNode: string;
    readonly fetchNode: (options: {
      onProgress: (line: string) => void;
      signal: AbortSignal | undefined;
    }) => Promise<void>;
  };
  readonly secrets: {
    readonly prepareState: (env: NodeJS.ProcessEnv, onProgress: (line: string) => void) => void;
  };
}

/** Loads `core/launch/<name>.js`. */
export function launchScript<Name extends keyof Scripts>(name: Name): Scripts[Name] {
  return createRequire(path.join(packageRoot, "package.json"))(`./core/launch/${name}.js`) as Scripts[Name];
}
