import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { LABEL } from "../../../core/plan/labels";
import { withEnv } from "../../helpers/with-env";
import { FakeDocker, useFakeDocker } from "../fake-docker";

const client = `here=\${0%/*}
note() { echo "docker $*" | paste -sd" " - >>"$here/calls"; }
case "$*" in
  *name=*) ;;
  version* | info*) echo '{"Version":"28.5.0"}' ;;
  *" ls "*) ls "$here/$1" 2>/dev/null || true ;;
  *" inspect "*) mkdir -p "$here/$1"; cd "$here/$1" || exit; shift 2; echo "[$(cat "$@" 2>/dev/null | paste -sd, -)]" ;;
  *" rm "*) note "$@"; [ ! -e "$here/stuck" ] || exit 1; for name; do rm -f -- "$here/$1/$name"; done ;;
  logs*) cat "$here/log" 2>/dev/null || true ;;
  exec*" list") cat "$here/members" ;;
  *) note "$@" ;;
esac`;

interface ContainerOptions {
  readonly labels?: Readonly<Record<string, string>>;
  readonly status?: string;
  /** The ports on 127.0.0.1, by the container's own. */
  readonly ports?: Readonly<Record<number, number>>;
}

/**
 * Gives this process an empty state folder, and stand-ins for Docker and Pulumi that record every requested change.
 * Its ssh reaches no host.
 */
export class ScriptedMachine {
  readonly #docker = new FakeDocker(client);
  readonly #restoreDocker = useFakeDocker(this.#docker.folder);
  readonly #environment = withEnv({
    XDG_STATE_HOME: this.#docker.folder,
    MESOS_MATRIX_PULUMI_ROOT: this.#docker.folder,
    PULUMI_BACKEND_URL: undefined,
    SSH_AUTH_SOCK: undefined,
  });

  /** @param name the cluster's. `down` sees the workers of other test files, so its tests need a name of their own. */
  constructor(private readonly name = "c") {
    this.pulumi("");
    this.write("ssh", "#!/bin/sh\necho 'ssh: connect to host lab port 22: No route to host' >&2; exit 255");
  }

  /** @param branches of a `case "$*"` statement; any other command succeeds */
  pulumi(branches: string): void {
    const note = `[ "$1" = version ] && exec echo v3.281.0\necho "pulumi $1" >>"\${0%/bin/*}/calls"`;
    this.write("bin/pulumi", `#!/bin/sh\n${note}\ncase "$*" in ${branches} esac\n`);
  }

  /** Adds a container of the cluster, whose id is its name. */
  container(name: string, { labels = {}, status = "running", ports = {} }: ContainerOptions = {}): void {
    const published = Object.entries(ports).map(
      ([own, at]) => [`${own}/tcp`, [{ HostIp: "127.0.0.1", HostPort: `${at}` }]] as const,
    );
    this.#object("container", name, {
      Name: `/${name}`,
      Image: "image",
      Args: [],
      State: { Status: status, ExitCode: status === "exited" ? 1 : 0 },
      Config: { Labels: { ...this.#labels(), [LABEL.node]: name.replace("c-", ""), ...labels } },
      HostConfig: {},
      NetworkSettings: { Ports: Object.fromEntries(published) },
      Mounts: [],
    });
  }

  /** Adds the cluster's network, with a container that is not the cluster's. */
  networkWith(other: string): void {
    this.#object("network", "c-net", {
      Name: "c-net",
      Labels: this.#labels(),
      Containers: { [other]: { Name: other } },
    });
  }

  volume(name: string): void {
    this.#object("volume", name, { Name: name, Labels: this.#labels() });
  }

  /** Writes the record of a cluster, which is a lasting and local one by default. */
  record(name: string, more: object = {}): void {
    this.#docker.record(name, {
      cluster: name,
      containers: [],
      hosts: [],
      apps: [],
      readiness: { nodes: [], hosts: [] },
    });
    const file = `mesos-matrix/stacks/${name}/cluster.json`;
    this.write(file, JSON.stringify({ ...JSON.parse(readFileSync(this.#path(file), "utf8")), ...more }));
  }

  /** Writes a stack into the private backend. */
  stack(name: string, resources: readonly object[]): void {
    this.write(stackFile(name), JSON.stringify({ version: 3, checkpoint: { latest: { resources } } }));
  }

  /** Lists what exists of the cluster: its containers, its `stack` and its `record`. */
  remains(name = this.name): string[] {
    const has = (file: string): boolean => existsSync(this.#path(file));
    return [
      ...(has("container") ? readdirSync(this.#path("container")) : []),
      ...(has(stackFile(name)) ? ["stack"] : []),
      ...(has(`mesos-matrix/stacks/${name}/cluster.json`) ? ["record"] : []),
    ];
  }

  /** The commands that may have changed something, in their order. */
  calls(): string[] {
    return existsSync(this.#path("calls"))
      ? readFileSync(this.#path("calls"), "utf8").trim().split("\n")
      : [];
  }

  /** The file `stuck` makes Docker fail to remove anything, `log` is every container's log, and `members` ZooKeeper's list. */
  write(file: string, text: string): void {
    mkdirSync(path.dirname(this.#path(file)), { recursive: true });
    writeFileSync(this.#path(file), text, { mode: 0o755 });
  }

  #labels(): Record<string, string> {
    return { [LABEL.cluster]: this.name, [LABEL.run]: "0a1b2c3d" };
  }

  #object(kind: string, id: string, fields: object): void {
    this.write(
      `${kind}/${id}`,
      `${JSON.stringify({ Id: id, Created: "2026-01-31T12:00:00Z", ...fields })}\n`,
    );
  }

  #path(file: string): string {
    return path.join(this.#docker.folder, file);
  }

  [Symbol.dispose](): void {
    this.#environment[Symbol.dispose]();
    this.#restoreDocker();
    this.#docker[Symbol.dispose]();
  }
}

function stackFile(name: string): string {
  return `mesos-matrix/pulumi/.pulumi/stacks/mesos-matrix/${name}.json`;
}
