import type { Fact } from "../fact";
import { allVersions, atLeast, isVersion, tagKind } from "../versions";

/** The apt repository of a Clusterd release, and the base image that its packages need. */
export interface ClusterdPackages extends Fact {
  /** An apt source: `URL SUITE COMPONENT`. */
  readonly packages: string;
  /** The base image that the packages are built for. */
  readonly base: string;
}

/** The publisher's signing key. Source: DataBiosphere/toil docker/Dockerfile.py. */
export const clusterdKey = "https://www.aventer.biz/assets/support_aventer.asc";

/** The CPU architectures for which Clusterd publishes packages, spelt as Docker reports them. */
export const clusterdProcessors: readonly string[] = ["x86_64", "aarch64"];

/** The first release with packages for Ubuntu 24.04 and for arm64. */
const forUbuntu24 = "1.11.0-0.7.0";

const source = "m3scluster/clusterd CMakeLists.txt";

/** The releases that Clusterd published, oldest first. */
export function clusterdVersions(): string[] {
  return allVersions().flatMap(({ tag, kind }) => (kind === "clusterd" ? [tag] : []));
}

/** Looks up the packages of a Clusterd release. Returns undefined for any other Mesos version. */
export function clusterdPackages(version: string): ClusterdPackages | undefined {
  if (!isVersion(version) || tagKind(version) !== "clusterd") return undefined;
  const [name, system] = atLeast(version, forUbuntu24) ? ["noble", "24.04"] : ["jammy", "22.04"];
  return {
    packages: `http://rpm.aventer.biz/Ubuntu/${name} ${name} main`,
    base: `ubuntu:${system}`,
    fact: `Clusterd's publisher has signed packages of it for Ubuntu ${system}`,
    source,
  };
}

/** Whether a Clusterd release is known to have arm64 packages. */
export function clusterdOnArm(version: string): boolean {
  return atLeast(version, forUbuntu24);
}
