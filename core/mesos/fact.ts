/** A documented fact about a third-party project such as Mesos, together with its source. */
export interface Fact {
  /** A one-sentence statement of the fact, using the third-party project's own terminology. */
  readonly fact: string;
  /**
   * Where the fact is documented: an https URL, or `owner/repository path, path ...` for files in a public repository.
   */
  readonly source: string;
}
