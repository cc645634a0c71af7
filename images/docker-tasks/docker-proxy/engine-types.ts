/** A container port in the Docker API's notation: `80/tcp`. */
export type PortName = `${number}/${string}`;

export interface PortBinding {
  readonly HostIp?: string;
  readonly HostPort?: string;
}

export type PortBindings = Readonly<Record<PortName, readonly PortBinding[] | null>>;

/** The container settings that the proxy reads or changes. All others pass through. */
export interface HostConfig {
  readonly NetworkMode?: string;
  readonly PortBindings?: PortBindings | null;
  readonly PublishAllPorts?: boolean;
  readonly Binds?: readonly string[] | null;
  readonly Dns?: readonly string[] | null;
  readonly DnsSearch?: readonly string[] | null;
  readonly DnsOptions?: readonly string[] | null;
  readonly ExtraHosts?: readonly string[] | null;
}

type Labels = Readonly<Record<string, string>>;

/** Body of `POST /containers/create`. */
export interface CreateRequest {
  readonly Image?: string;
  readonly Labels?: Labels | null;
  readonly HostConfig?: HostConfig | null;
  readonly NetworkingConfig?: { readonly EndpointsConfig?: Readonly<Record<string, object>> | null } | null;
}

/** A container's place on one network. `IPAMConfig` has the address that it asked for, also before it starts. */
export interface Endpoint {
  readonly IPAddress?: string;
  readonly GlobalIPv6Address?: string;
  readonly IPAMConfig?: { readonly IPv4Address?: string } | null;
}

/** Response of `GET /containers/ID/json`. */
export interface Container {
  readonly Id: string;
  readonly Name: string;
  readonly State: {
    readonly Running: boolean;
    readonly Status: string;
    /** When the container last started, as an ISO timestamp. */
    readonly StartedAt: string;
  };
  readonly Config: { readonly Labels: Labels | null; readonly Env?: readonly string[] | null };
  readonly HostConfig: HostConfig;
  readonly Mounts: readonly {
    readonly Source?: string;
    readonly Destination?: string;
    readonly Propagation?: string;
  }[];
  readonly NetworkSettings: {
    readonly Ports?: PortBindings | null;
    readonly Networks?: Readonly<Record<string, Endpoint>> | null;
  };
}

/** Response of `GET /images/NAME/json`. */
export interface Image {
  readonly Config?: object | null;
  readonly ContainerConfig?: object | null;
}
