import type { Fact } from "../fact";
import { twinOf } from "../versions";

/** A Mesos release for which Apache publishes the complete libmesos inside a Python package. */
export interface ApacheLibrary extends Fact {
  /** The version of the final release. It is also used for the last release candidate, which has identical code. */
  readonly version: string;
  /** The checksum of the package file. */
  readonly sha256: string;
}

/** The package index's checksums for `mesos.scheduler-<version>.linux-x86_64.tar.gz`. */
const checksums: Readonly<Record<string, string>> = {
  "1.4.3": "2f1893a2a0c26ce31208c843c3815ce6821eb83f0808c57287938fe1eccea51c",
  "1.5.2": "973b92c2bde73eba657eb1e2cef8220c53a6ae436ee469384989dfd83dc9b633",
  "1.5.3": "777d62491c1d968644b6fb855967fdbb189c7b93c17ae576ec6e2a6bcb7610fc",
  "1.6.1": "1e7b6787657775610e59d0da2bebc7230f184a9dda53abd4e50d351aa0b2d9c7",
  "1.6.2": "6744b50967fbc1cc634b711c1a73ebc709437c5c6783c3db687cfa7363e8a3d7",
  "1.7.0": "cfaed9d0be936715e9153763d2007b8aa11e8ac092a160dc2769f7fc5301779e",
  "1.7.1": "d1daebbf95f85612e1e64ed2203151abb341a1ec2690dc3822d2e63d8d8bfe92",
  "1.7.2": "3b41a8a5b36990ab9b0483a31b673463ec016c77d5426b9baeec34bb55037693",
  "1.7.3": "14f75c9d6d849d71e8fe476b2e9d6ec2243964ec2a692eb1ffd9c6692051f89b",
  "1.8.0": "4a23876d13b7a278f0e1574d2ff9c8c3b07d845b338c4e4196d42987a96a2e1f",
  "1.8.1": "3a0bfe4151ab0bfd7f94359743342f39fd9e21f72ab9c53151117f491200e2e0",
  "1.9.0": "6829dc7ee6400b7a6d186e966a25d217638b365f5a9ba0b783222a5858f56dcf",
  "1.10.0": "76f111c32a0cd82fc23aff61a85215d4d9ceebb34654d93264d8e64a27483ff5",
  "1.11.0": "1d376f20bca6d05ee8b90c1c123a452b28753497ccc2f1c80ea3ac94c12e8f6e",
};

/** Lists the Mesos releases that are available with `image: apache`, oldest first. */
export function apacheVersions(): string[] {
  return Object.keys(checksums);
}

/** Looks up the libmesos that Apache published for a version, or for another tag of the same commit. */
export function apacheLibrary(wanted: string): ApacheLibrary | undefined {
  const version = Object.hasOwn(checksums, wanted) ? wanted : (twinOf(wanted) ?? wanted);
  const sha256 = Object.hasOwn(checksums, version) ? checksums[version] : undefined;
  if (sha256 === undefined) return undefined;
  return {
    version,
    sha256,
    fact: `the Python package mesos.scheduler ${version} holds the library with all of Mesos in it`,
    source: "apache/mesos src/python/scheduler/setup.py.in",
  };
}
