import type { Secrets } from "../../security/secrets";

/** Which drivers and agents have to prove who they are, and by what. */
export interface AuthenticationConfig {
  readonly drivers: boolean;
  readonly agents: boolean;
  readonly secrets: Secrets;
  /** Makes challenges that nobody can foresee. */
  readonly key: string;
  readonly timeoutMs: number;
}

/** How far somebody has come in proving who he is. */
export interface Session {
  /** The driver or agent that it is about. */
  readonly pid: string;
  readonly until: number;
  challenge?: string;
}

/** Who has proven what. */
export interface Authentications {
  /** Principals by the pid of their driver or agent. */
  readonly proven: Map<string, string>;
  /** By the pid of the process that speaks for a driver or an agent. */
  readonly sessions: Map<string, Session>;
  challenges: number;
}

export function nobodyProven(): Authentications {
  return { proven: new Map(), sessions: new Map(), challenges: 0 };
}
