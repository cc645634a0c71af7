/** Types for the parts of node-zookeeper-client 1.2.1 that we use. The package does not ship any types. */
declare module "node-zookeeper-client" {
  type Failure = (Error & { readonly code?: number }) | null | undefined;
  export interface Stat {
    readonly czxid: Buffer;
    readonly pzxid: Buffer;
    readonly version: number;
    readonly aversion: number;
  }
  export interface Client {
    /** This property is undocumented, but it is needed to disconnect from a server that never responded. */
    readonly connectionManager: {
      readonly socket?: { destroy(): void };
      readonly connectTimeoutHandler?: NodeJS.Timeout | null;
      readonly state: number;
      setState(state: number): void;
    };
    connect(): void;
    close(): void;
    on(event: "connected", listener: () => void): this;
    once(event: "connected" | "disconnected", listener: () => void): this;
    mkdirp(path: string, data: Buffer, acls: object, mode: number, done: (error: Failure) => void): void;
    getChildren(path: string, done: (error: Failure, children?: string[], stat?: Stat) => void): void;
    getChildren(path: string, watcher: () => void, done: (error: Failure, children?: string[]) => void): void;
    remove(path: string, version: number, done: (error: Failure) => void): void;
    setData(path: string, data: Buffer, done: (error: Failure) => void): void;
    setACL(path: string, acls: object, done: (error: Failure) => void): void;
    getData(path: string, done: (error: Failure, data: Buffer | undefined) => void): void;
  }
  export const ACL: { readonly OPEN_ACL_UNSAFE: object; readonly READ_ACL_UNSAFE: object };
  export const CreateMode: { readonly PERSISTENT: number };
  export function createClient(
    servers: string,
    options: { sessionTimeout: number; spinDelay: number; retries: number },
  ): Client;
}
