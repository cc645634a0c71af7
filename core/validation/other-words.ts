// Synonyms for our keys, options and values, taken from Docker, Kubernetes, Pulumi, CI systems and test runners.
import { sum } from "../base/collections";
import { nearest } from "../base/nearest";

/** Maps our names to synonyms that a spelling check would miss. A name is suggested only if it is valid there. */
export const otherWords: Readonly<Record<string, string>> = {
  address: "host hostname ip url",
  after: "delay wait",
  against: "base since",
  agents: "slaves workers nodes slave worker",
  attributes: "labels tags",
  authentication: "auth login",
  axes: "matrix strategy",
  build: "setup before prepare install",
  cluster: "spec settings config",
  command: "cmd run script exec entrypoint",
  concurrency: "parallel parallelism jobs j workers max-parallel",
  containers: "services compose compose-file docker-compose sidecars",
  count: "replicas instances size number num nodes servers n",
  "dry-run": "plan preview list",
  drill: "fault chaos failure",
  env: "environment variables vars from-env",
  environment: "env",
  exclude: "skip ignore",
  "fail-fast": "bail x",
  flags: "args options config",
  for: "duration",
  format: "output o reporter",
  bad: "to new broken",
  good: "from old",
  hosts: "machines servers nodes",
  identity: "key key-file private-key ssh-key",
  image: "docker container source",
  install: "packages apt",
  instances: "replicas count scale",
  mem: "memory",
  junit: "report reports results",
  kind: "type provider",
  loadBalancer: "lb haproxy marathon-lb",
  markdown: "md",
  mesos: "version versions release",
  mesosDns: "dns",
  mounts: "volumes",
  name: "type id stack cluster n",
  node: "container service agent",
  only: "filter grep cell select k",
  out: "output o results",
  plan: "dry-run preview",
  rc: "all candidates",
  retry: "attempts retries",
  runOn: "machines hosts on",
  on: "hosts host target machines",
  source: "src from host host-path",
  spot: "preemptible",
  subnet: "cidr network",
  tail: "n lines",
  target: "run-on dest destination to container container-path mount-path",
  tls: "ssl https",
  to: "mesos version",
  ttl: "lifetime expires time for",
  user: "username login",
  version: "tag release",
  verbose: "v debug",
  yes: "force confirm auto-approve y",
  zookeeper: "zk",
  // Values.
  always: "true yes all",
  apache: "real official",
  fast: "quick short",
  never: "false no none",
  "on-failure": "failed fail failure failures error",
  terminal: "console stdout text spec",
};

/** Returns the candidates that `word` is a misspelling of, or another word for. The likeliest is first. */
export function meantBy(word: string, candidates: readonly string[]): string[] {
  const written = wordsInName(word)
    .join("-")
    .replace(/(?<=^out(?:put)?|^reports?|^results)-(?:dir|directory|folder|path)$/, "");
  const synonyms = candidates.filter((one) =>
    Object.entries(otherWords).some(
      ([ours, others]) =>
        wordsInName(ours).join() === wordsInName(one).join() && others.split(" ").includes(written),
    ),
  );
  return [...new Set([...synonyms, nearest(word, candidates) ?? []].flat())];
}

/** Returns the candidates that have a word in common with `word`, such as `readyTimeout` for `timeout`. */
export function sharingWords(word: string, candidates: readonly string[]): string[] {
  const stems = (text: string): string[] => wordsInName(text).map((one) => one.replace(/(?:s|ed)$/, ""));
  const own = stems(word);
  // A name's first word is usually its subject, so it counts for a little more.
  const shared = (candidate: string): number =>
    sum(stems(candidate).map((one, i) => (own.includes(one) ? 2 + Number(i === 0) : 0)));
  return candidates.filter((one) => shared(one) > 0).toSorted((a, b) => shared(b) - shared(a));
}

export function wordsInName(text: string): string[] {
  return text
    .slice(0, 64)
    .split(/[-_\s.]+|(?<=[a-z])(?=[A-Z])/)
    .filter((word) => word !== "")
    .map((word) => word.toLowerCase());
}
