/** A fact about another project, with its source. */
export interface Fact {
  /** The fact as one sentence, in the terminology of the project that it describes. */
  readonly fact: string;
  /**
   * Where the fact is documented: an https URL, or `owner/repository path, path ...` for files in a public repository.
   */
  readonly source: string;
}
