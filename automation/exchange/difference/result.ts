/** One way in which Mesos treated the framework differently in two cells. */
export interface Finding {
  /** One sentence. It quotes text from the wire, so a report must escape it. */
  readonly text: string;
  /** The id of the message in the failed cell's record. Absent if the finding is that it was never sent. */
  readonly message?: number | undefined;
  /** The id of the corresponding message in the passing cell's record. */
  readonly counterpart?: number | undefined;
  /** The id of the call or request with which the framework reacted, in the failed cell's record. */
  readonly reaction?: number | undefined;
  /** The change between the two releases that accounts for the finding. */
  readonly change?: KnownChange | undefined;
}

/** A row of the tables in `mesos/`. */
export interface KnownChange {
  /** The first release with the new behaviour. */
  readonly since: string;
  readonly fact: string;
  readonly source: string;
}

/** The result of comparing two records. */
export interface Comparison {
  /**
   * `found`: the first finding changed an outcome, or the framework acted on it. `minor`: there are findings, but
   * none had a visible effect. `none`: both records are complete, and Mesos did the same in both. `unknown`: there
   * is no finding, but a record is missing or incomplete.
   */
  readonly outcome: "found" | "minor" | "none" | "unknown";
  /** The most relevant first. */
  readonly findings: readonly Finding[];
  /** Further lines for a report: what the records lack, and how the framework's own calls differed. */
  readonly notes: readonly string[];
}
