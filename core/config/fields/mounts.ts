import { posix } from "node:path";
import { z } from "zod";
import { customIssue, field, optional, required, withRule } from "../../validation/hints";
import { type Rule, show } from "../../validation/fault";
import type { MountSpec } from "../../model/spec/spec";
import { filePathRule } from "../../validation/field-rules";

/** The container paths that mesos-matrix uses itself. Users cannot mount anything at these paths. */
const reservedPaths = ["/etc/mesos-matrix", "/run/mesos-matrix", "/var/lib/mesos"];

/** Host folders and files to mount into a container. */
export const mountsSchema = field(
  z
    .array(
      field(
        z.strictObject({
          source: required(withRule(z.string(), filePathRule), {
            about: "A path on this machine, or an absolute path on an ssh host.",
            wanted: "the path of a folder or file on the machine",
            example: "shared",
          }),
          target: required(withRule(z.string(), mountTargetRule), {
            about: "The path in the container.",
            wanted: "the path at which the container sees it",
            example: "/shared",
          }),
          readOnly: optional(z.boolean(), {
            about: "`false` lets the container write.",
            default: true,
            wanted: "true, or false if the container may write there",
            example: "false",
          }),
        }),
        {
          wanted: "a folder on the machine and its path in the container",
          example: "{ source: shared, target: /shared }",
        },
      ),
    )
    .superRefine((mounts, context) => {
      const targets = mounts.map(({ target }) => posix.normalize(`${target}/`));
      for (const [i, target] of targets.entries()) {
        if (targets.indexOf(target) === i) continue;
        const message = `${show(mounts[i]?.target)} is the target of two folders`;
        context.addIssue(
          customIssue({ message, remedy: "give each a target of its own" }, [i, "target"], "value"),
        );
      }
    }),
  { wanted: "a list of folders on the machine", example: "[{ source: shared, target: /shared }]" },
);

/** Builds the `mounts` field of a spec. The field is omitted if there are no mounts. */
export function buildMounts(input: z.output<typeof mountsSchema> | undefined): {
  readonly mounts?: readonly MountSpec[];
} {
  if (input === undefined || input.length === 0) return {};
  return { mounts: input.map(({ readOnly = true, ...places }) => ({ ...places, readOnly })) };
}

export function mountTargetRule(target: string): ReturnType<Rule<string>> {
  const place = posix.normalize(`${target}/`);
  if (!place.startsWith("/") || place === "/" || target.includes("\0"))
    return {
      message: `${show(target)} is not a valid path in a container`,
      remedy: "write a path such as /shared",
    };
  const hidden = reservedPaths.find((path) => place.startsWith(`${path}/`) || `${path}/`.startsWith(place));
  if (hidden === undefined) return undefined;
  return {
    message: `${show(target)} would hide ${hidden}, which mesos-matrix needs`,
    remedy: "write another path",
  };
}
