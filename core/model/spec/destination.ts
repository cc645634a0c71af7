/** The parts of a host's address, which is written as `host`, `user@host`, `host:port` or `user@host:port`. */
export interface Destination {
  readonly user: string | undefined;
  readonly address: string;
  readonly port: number | undefined;
}

/** Splits a host's address into its parts, without validating them. */
export function destinationOf(text: string): Destination {
  const [, user, address = "", port] = /^(?:(.*)@)?(.*?)(?::(\d+))?$/s.exec(text) ?? [];
  return { user, address, port: port === undefined ? undefined : Number(port) };
}
