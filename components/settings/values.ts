/** A time with its unit, such as `90s`, `5m` or `1h30m`. */
export type Duration = string;

/** A secret that is read on this machine. In a Pulumi program, you can pass a Pulumi secret instead. */
export interface SecretSource {
  /** Where to read the secret. */
  readonly secret:
    | {
        /** The name of an environment variable. */
        readonly env: string;
      }
    | {
        /** The path of a file. */
        readonly file: string;
      };
}

/** A value that is read from a file on this machine. */
export interface LocalFile {
  /** The file's path. */
  readonly file: string;
}

/** Flags by name, without the leading `--`. A flag that takes a file or JSON may have a local file or a secret. */
export type Flags = Readonly<Record<string, string | number | boolean | LocalFile | SecretSource>>;

/** Environment variables by name. */
export type Environment = Readonly<Record<string, string | SecretSource>>;

/** A file or folder to mount into a container. */
export interface Mount {
  /** A path on this machine, or an absolute path on an ssh host. */
  readonly source: string;
  /** The path in the container. */
  readonly target: string;
  /**
   * Set this to false to let the container write.
   * @default true
   */
  readonly readOnly?: boolean;
}
