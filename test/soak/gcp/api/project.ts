import { randomInt } from "node:crypto";
import type { Machine } from "../machine";
import type { Vpc } from "../vpc";
import { notFound } from "./errors";

export const projectId = "my-project";
export const region = "europe-west1";

export type Resource = Readonly<Record<string, unknown>>;

/**
 * A call to an API method. `path` is the part of the URL after the API version, such as
 * `projects/p/global/networks`.
 */
export interface Call {
  readonly path: string;
  readonly query: URLSearchParams;
  readonly body: Resource;
}

export type Handlers = Readonly<Record<string, (call: Call) => object | Promise<object>>>;

/** Restrictions that a test can set to make the fake Google Cloud project reject requests. */
export interface Restrictions {
  readonly rejectsToken?: boolean;
  readonly disabledApis?: readonly string[];
  readonly deniedPermissions?: readonly string[];
  readonly constraints?: readonly string[];
  readonly cpuQuota?: number;
  readonly exhaustedZones?: readonly string[];
}

/** The state of the fake Google Cloud project. */
export class Project {
  restrictions: Restrictions = {};
  /** The resources that currently exist in the fake project and would need cleaning up, keyed by path. */
  readonly resources = new Map<string, Resource>();
  /** The running networks and machines, keyed by resource path. */
  readonly vpcs = new Map<string, Vpc>();
  readonly machines = new Map<string, Machine>();
  /** While this promise is pending, instances are not created and their operations stay RUNNING. */
  slowInstances: Promise<unknown> | undefined;
  /** A folder whose `images.tar` a new machine loads at the end of its startup script. */
  preload: string | undefined;
  /** A hook that modifies a new machine's file system before it boots. */
  beforeBoot: ((host: Machine["host"]) => void) | undefined;

  get(path: string): Resource {
    const found = this.resources.get(pathOf(path));
    if (found === undefined) throw notFound(pathOf(path));
    return found;
  }

  /** Returns the resources of a collection such as `instances`, across all zones. */
  all(collection: string): Resource[] {
    return [...this.resources]
      .filter(([path]) => path.split("/").at(-2) === collection)
      .map(([, one]) => one);
  }
}

export const linkTo = (path: string): string => `https://www.googleapis.com/compute/v1/${pathOf(path)}`;

/** Converts a resource link to a path. Google accepts both full URLs and partial links. */
export const pathOf = (link: unknown): string => String(link).replace(/^.*?(?=projects\/)/, "");

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/"));

export const nameOf = (link: unknown): string => String(link).split("/").at(-1) ?? "";

/** Returns the fields that Google adds to every Compute resource. */
export function identity(path: string): Resource {
  return {
    id: String(randomInt(2 ** 40)),
    name: nameOf(path),
    selfLink: linkTo(path),
    creationTimestamp: new Date().toISOString(),
  };
}
