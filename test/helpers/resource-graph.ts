import * as pulumi from "@pulumi/pulumi";
import type { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import * as runtimeState from "@pulumi/pulumi/runtime/state";
import { typeAndName } from "../../core/model/logical-names";

/** Gives a function its own Pulumi settings, as the Automation API does for a program. The SDK's types omit it. */
export const { withLocalStorage } = runtimeState as unknown as { withLocalStorage: <T>(work: () => T) => T };

/** A resource that a Pulumi program registered with the mocks. */
export interface Registered {
  readonly type: string;
  /** The resource name without its cluster or host pool prefix. The full name is part of `urn`. */
  readonly name: string;
  readonly inputs: Readonly<Record<string, unknown>>;
  /** The outputs that the mocks returned, or a component's registered outputs. */
  readonly outputs: unknown;
  readonly urn: string;
  readonly options: pulumi.ResourceOptions;
}

export interface MockStack {
  readonly resources?: readonly Registered[];
  readonly isPreview?: boolean;
}

/**
 * Runs a program against Pulumi's mocks and returns every resource that it registered.
 * @param outputs overrides for the default mock outputs, keyed by resource name without the cluster prefix
 * @param onCreate called when the inputs of a resource are complete
 * @param stack what the program finds in its stack, and whether it runs in a preview
 */
export function graphOf(
  program: () => Promise<void> | void,
  outputs: Readonly<Record<string, object>> = {},
  onCreate?: (type: string) => void,
  stack: MockStack = {},
): Promise<Registered[]> {
  // Test files share a process, and mocks that stayed set would make the library skip its real work in later files.
  return withLocalStorage(() =>
    runOnMocks(program, outputs, onCreate, stack).finally(pulumi.runtime.disconnectSync),
  );
}

async function runOnMocks(
  program: () => Promise<void> | void,
  outputs: Readonly<Record<string, object>>,
  onCreate: ((type: string) => void) | undefined,
  { resources: stored = [], isPreview = false }: MockStack,
): Promise<Registered[]> {
  const seen: { type: string; name: string; inputs: Record<string, unknown> }[] = [];
  await pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs }) => {
        const plain = inputs as Record<string, unknown>;
        onCreate?.(type);
        seen.push({ type, name, inputs: plain });
        return {
          id: `${bare(name)}-id`,
          state: { ...plain, ...answers(type, bare(name)), ...outputs[bare(name)] },
        };
      },
      call: ({ token, inputs }) =>
        token.endsWith("readStackResourceOutputs")
          ? { outputs: Object.fromEntries(stored.map(({ urn, type, outputs }) => [urn, { type, outputs }])) }
          : (inputs as Record<string, unknown>),
    },
    "mesos-matrix",
    "test",
    isPreview,
    "organization",
  );
  const monitor = pulumi.runtime.getMonitor() as unknown as MockMonitor;
  const options = new Map<string, pulumi.ResourceOptions>();
  const resources = new Map<string, pulumi.Resource>();
  await pulumi.runtime.runInPulumiStack(async () => {
    pulumi.runtime.registerStackTransformation(({ type, name, opts, resource }) => {
      options.set(`${type} ${name}`, opts);
      resources.set(`${type} ${name}`, resource);
      return undefined;
    });
    await program();
    return {};
  });
  await pulumi.runtime.disconnect();
  return Promise.all(
    seen
      .filter(({ type }) => type !== "pulumi:pulumi:Stack")
      .map(async (resource) => {
        const key = `${resource.type} ${resource.name}`;
        const registered = resources.get(key);
        const urn = registered === undefined ? "" : await promiseOf(registered.urn);
        // A component's outputs are still a protobuf message.
        const state = monitor.resources.get(urn)?.state as { toJavaScript?: () => unknown } | undefined;
        const outputs = state?.toJavaScript?.() ?? state;
        return { ...resource, name: bare(resource.name), outputs, urn, options: options.get(key) ?? {} };
      }),
  );
}

function bare(name: string): string {
  return typeAndName(`type::${name}`)[1];
}

/** Resolves to the value of an output. */
export function promiseOf<T>(output: pulumi.Output<T>): Promise<T> {
  return new Promise((resolve) => {
    output.apply((value) => {
      resolve(value);
    });
  });
}

/** The prefix of every mock private key. Tests search for it to verify that no key is stored in clear text. */
export const plantedKey = "planted private key of";

/** The image id that the mocks report for every image on an SSH host. */
export const foreignImage = `sha256:${"f0".repeat(32)}`;

/** Returns the mock outputs for Docker, command and cloud resources. */
function answers(type: string, name: string): Record<string, unknown> {
  switch (type) {
    case "docker:index/container:Container":
      return { ports: [5050, 5051, 8080].map((internal) => ({ internal, external: 32768 })) };
    case "command:local:Command":
      return { stdout: name.startsWith("image-") ? foreignImage : JSON.stringify({ leader: "master-1" }) };
    case "tls:index/privateKey:PrivateKey":
      return {
        // The provider marks it as a secret.
        privateKeyOpenssh: pulumi.secret(`${plantedKey} ${name}`),
        publicKeyOpenssh: `ssh-ed25519 AAAA-${name}\n`,
      };
    case "gcp:serviceaccount/account:Account":
      return { email: `${name}@my-project.iam.gserviceaccount.com` };
    case "gcp:compute/instance:Instance":
      return {
        creationTimestamp: "2026-01-31T04:00:00.000-08:00",
        networkInterfaces: [{ accessConfigs: [{ natIp: `198.51.100.${name.replace(/\D/g, "")}` }] }],
      };
    default:
      return {};
  }
}

/** Removes the secrets from inputs or outputs. What remains can be read from the state without the passphrase. */
export function clearText(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  // Pulumi marks a serialised secret with this signature.
  if (Object.values(value).includes("1b47061264138c4ac30d75fd1eb44270")) return undefined;
  if (Array.isArray(value)) return value.map(clearText);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, clearText(part)]));
}
