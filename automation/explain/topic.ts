/** One labelled line in the output of `explain`. */
export interface TopicLine {
  /** The label in the left column, such as `since` or `image`. */
  readonly label: string;
  readonly text: string;
  readonly source?: string | undefined;
}

/** The kinds of things that `explain` knows about. */
export type TopicKind =
  | "term"
  | "flag"
  | "variable"
  | "rule"
  | "key"
  | "danger"
  | "version"
  | "image"
  | "endpoint"
  | "call"
  | "capability"
  | "field"
  | "metric"
  | "marathon"
  | "mesos-dns"
  | "zookeeper"
  | "load-balancer";

/** One entry that `explain` can show. */
export interface Topic {
  readonly kind: TopicKind;
  readonly name: string;
  /** A one-sentence summary. */
  readonly title: string;
  readonly facts: readonly TopicLine[];
}

/** Provides the topics of one kind. */
export interface TopicProvider {
  readonly kind: TopicKind;
  /** Looks up a search term. Returns undefined if it matches no topic of this kind. */
  readonly find: (word: string) => Topic | undefined;
  /** All topic names of this kind, used for suggestions. */
  readonly names: () => readonly string[];
}
