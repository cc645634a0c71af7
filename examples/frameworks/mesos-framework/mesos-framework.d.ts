/** Types for the parts of the npm package `mesos-framework` that the example uses. The package has no types. */
declare module "mesos-framework" {
  import type { EventEmitter } from "node:events";

  interface Task {
    priority: number;
    instances: number;
    commandInfo: object;
    resources: { cpus: number; mem: number; ports: number; disk: number };
  }

  interface SchedulerOptions {
    masterUrl: string;
    port: string;
    frameworkName: string;
    /** The timeout in seconds. */
    masterConnectionTimeout: number;
    restartStates: string[];
    killUnknownTasks?: boolean;
    logging: { path: string; fileName: string; level: string };
    tasks: Record<string, Task>;
  }

  export class Scheduler extends EventEmitter {
    constructor(options: SchedulerOptions);
    /** The request that subscribed. Its response is the stream of events. */
    httpRequest: { res: EventEmitter };
    subscribe(): void;
    teardown(): void;
  }

  type Value = string | boolean | null;

  export const Mesos: {
    /** The Mesos protobuf messages. The arguments are a message's fields in declaration order. */
    getMesos(): { CommandInfo: new (...fields: Value[]) => object };
  };
}
