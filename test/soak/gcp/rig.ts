import assert from "node:assert/strict";
import { globSync, mkdirSync, mkdtempSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import * as os from "node:os";
import * as path from "node:path";
import { type Ended, type Running, start } from "../../helpers/harness";
import { deleteInstance, type Instance } from "./api/instances";
import { pathOf, projectId, region } from "./api/project";
import { LocalApi } from "./api/server";
import { serveGuests } from "./guest";
import { pulumiEnvironment, tools } from "./tools";
import { addresses, rigFolder } from "./vpc";

/** The `target` setting for a cluster in the fake project. */
export const target = { kind: "gcp", project: projectId, region, sshFrom: [`${addresses.user}/32`] };

/** A fake Google Cloud that the tests of one suite share. The tests must leave its project empty. */
export class Rig {
  readonly api = new LocalApi();
  #env: Record<string, string> = {};

  constructor() {
    let guests: Awaited<ReturnType<typeof serveGuests>>;
    before(async () => {
      guests = await serveGuests((address) => this.#guestAt(address), tools.image);
      this.#env = { ...(await this.api.listen()), ...pluginVariables() };
    });
    afterEach(() => assert.deepEqual(this.api.violations.splice(0), []));
    after(async () => {
      const left = [...this.api.project.resources.keys()];
      for (const machine of this.api.project.machines.keys()) await deleteInstance(this.api.project, machine);
      guests.close().closeAllConnections();
      this.api.close();
      assert.deepEqual(left, []);
    });
  }

  get instances(): Instance[] {
    return (this.api.project.all("instances") as Instance[]).toSorted((a, b) => a.name.localeCompare(b.name));
  }

  /** Creates a user of the project who has a separate Pulumi state. */
  user(): User {
    return new User(() => this.#env);
  }

  /** Lists all resources in the project by paging through the API. */
  async inventory(): Promise<string[]> {
    const { GOOGLE_COMPUTE_CUSTOM_ENDPOINT: endpoint = "", GOOGLE_OAUTH_ACCESS_TOKEN: token = "" } =
      this.#env;
    const zonal = ["b", "c", "d"].flatMap((zone) =>
      ["instances", "disks"].map((kind) => `zones/${region}-${zone}/${kind}`),
    );
    const names = this.api.project
      .all("serviceAccounts")
      .map(({ email }) => `serviceAccounts/${String(email)}`);
    for (const list of ["global/networks", "global/firewalls", `regions/${region}/subnetworks`, ...zonal]) {
      for (let page: string | undefined = "0"; page !== undefined;) {
        const answer = await fetch(`${endpoint}projects/${projectId}/${list}?pageToken=${page}`, {
          headers: { authorization: `Bearer ${token}` },
        });
        const { items, nextPageToken } = (await answer.json()) as {
          items: Instance[];
          nextPageToken?: string;
        };
        names.push(...items.map(({ name }) => `${path.basename(list)}/${name}`));
        page = nextPageToken;
      }
    }
    return names.sort();
  }

  #guestAt(address: string): { name: string; attributes: Record<string, string> } | undefined {
    const { machines } = this.api.project;
    const found = this.instances.find(
      ({ selfLink }) => machines.get(pathOf(selfLink))?.port.external === address,
    );
    const items = found?.metadata.items ?? [];
    return (
      found && {
        name: found.name,
        attributes: Object.fromEntries(items.map(({ key, value }) => [key, value])),
      }
    );
  }
}

export class User {
  readonly folder = mkdtempSync(path.join(rigFolder(), "user-"));

  constructor(private readonly cloud: () => Record<string, string>) {}

  /** Starts one of the repository's programs, such as `bin/pulumi`, as this user. */
  start(
    argv: readonly string[],
    { env = {}, cwd }: { env?: Record<string, string>; cwd?: string } = {},
  ): Running {
    const own = {
      XDG_STATE_HOME: path.join(this.folder, "state"),
      XDG_CONFIG_HOME: path.join(this.folder, "config"),
    };
    return start(argv, {
      env: { ...this.cloud(), ...own, ...env },
      seconds: 1100,
      ...(cwd === undefined ? {} : { cwd }),
    });
  }

  cli(...args: readonly string[]): Promise<Ended> {
    return this.start(["bin/mesos-matrix", ...args]).ended;
  }

  /** Writes a file and returns its path. */
  file(name: string, content: object | string): string {
    const file = path.join(this.folder, name);
    writeFileSync(file, typeof content === "string" ? content : JSON.stringify(content));
    return file;
  }

  /** Writes a config file for a real Mesos cluster on one machine. `change` overrides the target settings. */
  clusterFile(name: string, change: object = {}): string {
    const cluster = { mesos: "1.11.0", agents: [{ count: 1 }], target: { ...target, ...change } };
    return this.file(`${name}.yaml`, { apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster });
  }
}

/** Asserts the exit code and returns all output. */
export async function exits(expected: number, program: Promise<Ended>): Promise<string> {
  const { code, stdout, stderr } = await program;
  assert.equal(code, expected, `exit code ${String(code)}:\n${stdout}${stderr}`);
  return `${stdout}${stderr}`;
}

export const externalAddress = ({ networkInterfaces }: Instance): string =>
  networkInterfaces[0]?.accessConfigs?.[0]?.natIP ?? "";

/** Tries to connect, and returns whether the connection was accepted, refused, or dropped by a firewall. */
export function probe(
  host: string,
  port: number,
  localAddress: string,
): Promise<"open" | "closed" | "dropped"> {
  const socket = connect({ host, port, localAddress, timeout: 2000 });
  return new Promise<"open" | "closed" | "dropped">((resolve) => {
    socket.once("connect", () => resolve("open"));
    socket.once("error", () => resolve("closed"));
    socket.once("timeout", () => resolve("dropped"));
  }).finally(() => socket.destroy());
}

/**
 * Creates a PULUMI_HOME that contains this repository's plugins and locally built Google Cloud and TLS
 * providers. Returns the environment variables that make Pulumi use it.
 */
function pluginVariables(): Record<string, string> {
  const home = mkdtempSync(path.join(rigFolder(), "pulumi-"));
  const link = (plugin: string, files: Record<string, string>): void => {
    mkdirSync(path.join(home, "plugins", plugin), { recursive: true });
    for (const [name, file] of Object.entries(files))
      symlinkSync(file, path.join(home, "plugins", plugin, name));
  };
  const own =
    pulumiEnvironment()?.PULUMI_HOME ?? process.env.PULUMI_HOME ?? path.join(os.homedir(), ".pulumi");
  for (const plugin of readdirSync(path.join(own, "plugins"))) {
    const [, name] = /^resource-(docker|command)-v[\d.]+$/.exec(plugin) ?? [];
    const file = `pulumi-resource-${name ?? ""}`;
    if (name !== undefined) link(plugin, { [file]: path.join(own, "plugins", plugin, file) });
  }
  for (const [name, version, provider] of [
    ["gcp", "10.1.0", "terraform-provider-google"],
    ["tls", "5.6.1", "terraform-provider-tls"],
  ] as const) {
    const [binary = ""] = globSync(path.join(tools.providers, "**", `${provider}_v*`));
    link(`resource-${name}-v${version}`, { [`pulumi-resource-${name}`]: tools.bridge, [provider]: binary });
  }
  return { PULUMI_HOME: home, PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true" };
}
