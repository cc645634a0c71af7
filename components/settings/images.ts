import type { SecretSource } from "./values";

/**
 * Where Mesos comes from (docs/images.md). `apache` is built from Apache's published files and needs no registry,
 * `clusterd` is the fork of that name, and `simulator` is not Mesos. The other names are publishers on Docker Hub.
 */
export type MesosImageName = "apache" | "clusterd" | "simulator" | "mesosphere" | "redjack" | "mesos";

/** A named source of Mesos, or your own image or build. */
export type MesosImage = MesosImageName | OwnMesosImage;

/** Your own image. Give exactly one key. In a path, tag or build argument, `{version}` stands for the version. */
export interface OwnImage {
  /** An image in a registry or on the Docker engine. */
  readonly custom?: {
    /** The Docker repository, such as `my/mesos`. */
    readonly repository: string;
    /** The tag, such as `{version}`. */
    readonly tag: string;
  };
  /** The path of a file from `docker save`. */
  readonly archive?: string;
  /** A Dockerfile to build. */
  readonly build?: {
    /** The folder to build. */
    readonly context: string;
    /**
     * The Dockerfile's path.
     * @default "Dockerfile"
     */
    readonly dockerfile?: string;
    /**
     * The values of the Dockerfile's `ARG`s.
     * @default none
     */
    readonly args?: Readonly<Record<string, string>>;
  };
}

/** Your own image or build of Mesos. Give exactly one key. */
export interface OwnMesosImage extends OwnImage {
  /** The path of your Debian package of Mesos. */
  readonly deb?:
    | string
    | {
        /** The package's path. */
        readonly file: string;
        /**
         * An image of the system for which the package was built, such as `ubuntu:24.04`.
         * @default Debian 12
         */
        readonly base?: string;
      };
  /** The folder that `make install` wrote. */
  readonly installTree?:
    | string
    | {
        /** The folder's path. */
        readonly folder: string;
        /**
         * An image of the system on which Mesos was built, such as `ubuntu:22.04`.
         * @default Debian 12
         */
        readonly base?: string;
      };
  /** Clusterd's packages. */
  readonly clusterd?: {
    /**
     * The path or https address of the key that signed the packages.
     * @default that of Clusterd's publisher
     */
    readonly key?: string;
    /**
     * Where the packages are, as apt expects it: URL, suite and component.
     * @default that of Clusterd's publisher
     */
    readonly packages?: string;
    /**
     * An image of the system for which the packages were built.
     * @default that of Clusterd's publisher
     */
    readonly base?: string;
  };
}

/** A mirror of Docker Hub. */
export interface Registry {
  /** `host:port`, optionally with a path. */
  readonly address: string;
  /**
   * The user to log in as.
   * @default no login
   */
  readonly username?: string;
  /** The user's password. Required with `username`. */
  readonly password?: SecretSource;
}
