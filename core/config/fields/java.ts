import { z } from "zod";
import { oneOf } from "../../base/text";
import { javaVersions } from "../../mesos/images/java";
import type { Rule } from "../../validation/fault";
import { field, withRule } from "../../validation/hints";

const versions = oneOf(javaVersions.map(String));

const versionRule: Rule<number> = (version) =>
  javaVersions.includes(version)
    ? undefined
    : {
        message: `${version} is not a Java version that agents can get`,
        remedy: `write ${versions}, or add another Java with install:`,
      };

/** The schema for an agent group's `java` key. */
export const javaSchema = field(
  z.union([
    z.boolean(),
    field(withRule(z.number(), versionRule), {
      wanted: `a version of Java: ${versions}`,
      example: "8",
      editor: { enum: javaVersions },
    }),
  ]),
  {
    wanted: `a version of Java (${versions}), true for the image's default (17 for apache), or false`,
    example: "8",
  },
);
