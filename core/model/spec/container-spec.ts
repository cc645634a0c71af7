/** The condition that a dependency must meet before a container starts. The names are Compose's. */
export const conditions = ["service_started", "service_healthy", "service_completed_successfully"] as const;
export type Condition = (typeof conditions)[number];

/** A Docker health check. Times are in milliseconds. */
export interface HealthcheckSpec {
  /** Begins with `CMD`, `CMD-SHELL` or `NONE`. Empty to keep the image's test. */
  readonly test: readonly string[];
  readonly interval: number;
  readonly timeout: number;
  readonly startPeriod: number;
  readonly retries: number;
}
