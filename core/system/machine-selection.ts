// A cell of `runOn` is a local cluster on another machine's engine. Selecting that machine redirects everything that would
// use the local engine: our queries, the docker client, Pulumi and the test.
import { AsyncLocalStorage } from "node:async_hooks";
import * as path from "node:path";
import type { SshLogin } from "../model/spec/spec";

/** Another machine, as a cluster's record stores it. */
export interface RemoteMachine {
  /** Its name in messages and reports. */
  readonly name: string;
  readonly login: SshLogin;
  /** The stack that lists the machine, and has its key. */
  readonly pool?: string | undefined;
}

/** A machine to which a process of ours is logged in. Other processes can use that login too. */
export interface ConnectedMachine extends RemoteMachine {
  /** The private folder with the login's `machineFiles`. */
  readonly folder: string;
  /** The control socket of the login's ssh. */
  readonly control: string;
  /** The address at which it reaches this machine. Empty if it has no route back. */
  readonly callerIp?: string;
}

/** The socket of the machine's engine, and the list of its address ranges. */
const machineFiles = { engine: "docker", ranges: "ranges.json" } as const;

/** Passes the selection on to child processes. */
const variable = "MESOS_MATRIX_ENGINE_LOGIN";

const scope = new AsyncLocalStorage<ConnectedMachine>();

/** The machine whose engine is selected. Undefined for the docker client's own engine. */
export function selectedMachine(): ConnectedMachine | undefined {
  return scope.getStore() ?? inheritedMachine();
}

/** Selects a machine for `work` and all that it starts. Without a machine, the selection stays as it is. */
export function onMachine<T>(machine: ConnectedMachine | undefined, work: () => T): T {
  return machine === undefined ? work() : scope.run(machine, work);
}

/** Selects a machine for this whole process, which must be ours, because Pulumi's SDK reads `process.env` itself. */
export function selectForProcess(machine: ConnectedMachine | undefined): Disposable {
  const variables = machine === undefined ? {} : variablesFor(machine);
  const before = Object.keys(variables).map((name) => ({ name, value: process.env[name] }));
  Object.assign(process.env, variables);
  return {
    [Symbol.dispose]() {
      for (const { name, value } of before) {
        if (value === undefined) Reflect.deleteProperty(process.env, name);
        else process.env[name] = value;
      }
    },
  };
}

/** Runs `work` as if no machine were selected by `onMachine`. */
export function onThisMachine<T>(work: () => T): T {
  return scope.exit(work);
}

/** The variables with which a child process uses the machine that `onMachine` has selected. */
export function selectionVariables(): Readonly<Record<string, string>> {
  const machine = scope.getStore();
  return machine === undefined ? {} : variablesFor(machine);
}

export function machineFile({ folder }: ConnectedMachine, file: keyof typeof machineFiles): string {
  return path.join(folder, machineFiles[file]);
}

/** The address at which this process reaches the machine's engine. It lasts only as long as the login. */
export function forwardedAddress(machine: ConnectedMachine): string {
  return `unix://${machineFile(machine, "engine")}`;
}

/** The address that identifies the machine's engine in records. It also works as `DOCKER_HOST`. */
export function lastingAddress({ login: { user, address, port } }: RemoteMachine): string {
  return `ssh://${user}@${address}${port === 22 ? "" : `:${port}`}`;
}

/** The selected machine without its present login, for a record. */
export function machineToRecord(): RemoteMachine | undefined {
  const machine = selectedMachine();
  return machine && { name: machine.name, login: machine.login, pool: machine.pool };
}

const caches: Map<string | undefined, unknown>[] = [];

/** Empties the caches of `perEngine`. Unit tests share a process, and each has a new engine at the same address. */
export function clearEngineCaches(): void {
  for (const values of caches) values.clear();
}

/** Keeps a separate value for each engine. The returned function gives the one of the selected engine. */
export function perEngine<T>(create: () => T): () => T {
  const values = new Map<string | undefined, T>();
  caches.push(values);
  return () => {
    const key = selectedMachine()?.folder;
    const value = values.get(key) ?? create();
    values.set(key, value);
    return value;
  };
}

function inheritedMachine(): ConnectedMachine | undefined {
  const text = process.env[variable] ?? "";
  if (text === "") return undefined;
  const machine = JSON.parse(text) as ConnectedMachine;
  // A test may have pointed its own commands at another engine.
  return process.env.DOCKER_HOST === forwardedAddress(machine) ? machine : undefined;
}

function variablesFor(machine: ConnectedMachine): Record<string, string> {
  const ofOtherEngine = ["DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH"];
  return {
    ...Object.fromEntries(ofOtherEngine.flatMap((name) => (name in process.env ? [[name, ""]] : []))),
    DOCKER_HOST: forwardedAddress(machine),
    [variable]: JSON.stringify(machine),
  };
}
