// Lists and deletes our resources through Google's APIs, for when no stack is at hand.
import { setTimeout as pause } from "node:timers/promises";
import { errorMessage } from "../base/errors";
import { allWhenSettled } from "../base/wait";
import { cloudGroups } from "./groups";
import { type CloudGroup, type CloudKind, type CloudResource, stampText } from "./stamp";
import { belowProject, finish, type GoogleApis, GoogleError, type GoogleOperation } from "./google-apis";

interface Item extends Pick<CloudResource, "name" | "description" | "labels"> {
  readonly selfLink: string;
  readonly networkInterfaces?: readonly { readonly network: string }[];
}

interface Page {
  readonly nextPageToken?: string;
  /** An aggregated list has an entry for each zone or region. */
  readonly items?: Item[] | Record<string, { readonly instances?: Item[]; readonly subnetworks?: Item[] }>;
  readonly accounts?: readonly { readonly email: string; readonly description?: string }[];
}

const computeLists = [
  ["machine", "/aggregated/instances"],
  ["network", "/global/networks"],
  ["subnetwork", "/aggregated/subnetworks"],
  ["firewall rule", "/global/firewalls"],
] as const;

/** Google refuses to delete what another resource uses. */
const deletionOrder: readonly (readonly CloudKind[])[] = [
  ["machine"],
  ["firewall rule", "subnetwork", "service account"],
  ["network"],
];

export async function listGroups({ compute, iam }: GoogleApis): Promise<CloudGroup[]> {
  const accounts = async (): Promise<CloudResource[]> =>
    (await pagesOf(iam, "/serviceAccounts"))
      .flatMap((page) => page.accounts ?? [])
      .map(({ email, description }) => ({
        kind: "service account",
        name: email.replace(/@.*/, ""),
        path: `/serviceAccounts/${email}`,
        description,
      }));
  const others = computeLists.map(async ([kind, path]) =>
    (await pagesOf(compute, path)).flatMap(itemsOf).map((item) => resourceOf(kind, item)),
  );
  return cloudGroups((await Promise.all([...others, accounts()])).flat());
}

/** Deletes a group's resources. After an interruption, the rest can still be recognised. */
export async function deleteGroup(google: GoogleApis, group: CloudGroup, signal: AbortSignal): Promise<void> {
  let rest: CloudGroup | undefined = group;
  for (let tries = 3; rest?.strangers.length === 0; tries--) {
    try {
      for (const kinds of deletionOrder) {
        signal.throwIfAborted();
        const due = rest.resources.filter(({ kind }) => kinds.includes(kind));
        await allWhenSettled(due.map((one) => deleteResource(google, one, signal)));
      }
      return;
    } catch (error) {
      // Google goes on creating what a killed run has asked for.
      if (tries === 1 || !/is not ready|already being used/.test(errorMessage(error))) throw error;
      await pause(10_000, undefined, { signal });
      rest = (await listGroups(google)).find(({ stamp }) => stamp.network === group.stamp.network);
    }
  }
  if (rest !== undefined) throw new Error(`${rest.strangers.join(", ")} uses its network`);
}

/** Notes in the project that a group is meant to outlive its owner. No update of the stack touches this rule. */
export async function stampAsKept(google: GoogleApis, { stamp }: CloudGroup): Promise<void> {
  const description = stampText({ ...stamp, kept: true });
  const path = `/global/firewalls/${stamp.network}-inside`;
  await finish(google, await google.compute<GoogleOperation>(path, { description }, "PATCH"));
}

async function deleteResource(
  google: GoogleApis,
  { kind, path }: CloudResource,
  signal: AbortSignal,
): Promise<void> {
  try {
    if (kind === "service account") await google.iam(path, undefined, "DELETE");
    else await finish(google, await google.compute<GoogleOperation>(path, undefined, "DELETE"), signal);
  } catch (error) {
    if (!(error instanceof GoogleError && error.status === 404)) throw error;
  }
}

async function pagesOf(call: GoogleApis["compute"], path: string): Promise<Page[]> {
  const pages = [await call<Page>(path)];
  for (let token = pages[0]?.nextPageToken; token; token = pages.at(-1)?.nextPageToken)
    pages.push(await call<Page>(`${path}?pageToken=${encodeURIComponent(token)}`));
  return pages;
}

function itemsOf({ items = [] }: Page): Item[] {
  return Array.isArray(items)
    ? items
    : Object.values(items).flatMap((scope) => scope.instances ?? scope.subnetworks ?? []);
}

function resourceOf(kind: CloudKind, item: Item): CloudResource {
  const { name, selfLink, description, labels, networkInterfaces = [] } = item;
  const networks = networkInterfaces.map(({ network }) => network.replace(/^.*\//, ""));
  return { kind, name, path: belowProject(selfLink), description, labels, networks };
}
