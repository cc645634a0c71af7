import { z } from "zod";
import {
  repositoryRule,
  tagRule,
  referencePattern,
  versionedReferenceRule,
} from "../../validation/docker-names";
import { type Rule, show } from "../../validation/fault";
import {
  customIssue,
  field,
  optional,
  required,
  withRule,
  recordWithKeyRule,
  type Hint,
} from "../../validation/hints";
import {
  buildArgNameRule,
  keyRule,
  packagesRule,
  placeholderRule,
  sourcePathRule,
} from "../../validation/image-rules";
import { IMAGES } from "../../validation/field-rules";
import { oneOf } from "../../base/text";
import { oneOfRule } from "../../validation/mistake";

const path = (example: string): z.ZodString =>
  field(withRule(z.string(), sourcePathRule), {
    wanted: "a path in quotes, in which {version} stands for the version",
    example,
  });

const custom = (program: string) =>
  field(
    z.strictObject({
      repository: required(withRule(z.string(), repositoryRule), {
        about: "The Docker repository, such as `my/mesos`.",
        wanted: `a Docker repository such as my/${program}`,
        example: `my/${program}`,
      }),
      tag: required(withRule(z.string(), tagRule), {
        about: "The tag, such as `{version}`.",
        wanted: "a tag in quotes, in which {version} stands for the version",
        example: '"{version}"',
      }),
    }),
    { wanted: "a repository and a tag", example: `{ repository: my/${program}, tag: "{version}" }` },
  );

const build = field(
  z.strictObject({
    context: required(path("images/mesos"), { about: "The folder to build." }),
    dockerfile: optional(path('"Dockerfile.{version}"'), {
      about: "The Dockerfile's path.",
      default: "Dockerfile",
    }),
    args: optional(
      recordWithKeyRule(
        field(withRule(z.string(), placeholderRule), {
          wanted: "text, in quotes where YAML would read something else",
          example: '"{version}"',
        }),
        buildArgNameRule,
      ),
      {
        about: "The values of the Dockerfile's `ARG`s.",
        otherwise: "none",
        wanted: "a mapping from the Dockerfile's ARGs to text",
        example: '{ MESOS_VERSION: "{version}" }',
      },
    ),
  }),
  {
    wanted: "a folder with a Dockerfile, and what to build it with",
    example: '{ context: images/mesos, args: { MESOS_VERSION: "{version}" } }',
  },
);

const installTree = field(
  z.union([
    path('"builds/{version}"'),
    z.strictObject({
      folder: required(path('"builds/{version}"'), { about: "The folder's path." }),
      base: optional(withRule(z.string(), versionedReferenceRule), {
        about: "An image of the system on which Mesos was built, such as `ubuntu:22.04`.",
        otherwise: "Debian 12",
        wanted: "an existing base image with the system on which Mesos was built",
        example: '"ubuntu:22.04"',
      }),
    }),
  ]),
  { wanted: "the folder of a make install", example: '"builds/{version}"' },
);

const deb = field(
  z.union([
    path('"mesos_{version}_amd64.deb"'),
    z.strictObject({
      file: required(path('"mesos_{version}_amd64.deb"'), { about: "The package's path." }),
      base: optional(withRule(z.string(), versionedReferenceRule), {
        about: "An image of the system for which the package was built, such as `ubuntu:24.04`.",
        otherwise: "Debian 12",
        wanted: "an image of the system for which the package was built",
        example: '"ubuntu:24.04"',
      }),
    }),
  ]),
  { wanted: "the file of a Debian package", example: '"mesos_{version}_amd64.deb"' },
);

const clusterd = field(
  z.strictObject({
    key: optional(withRule(z.string(), keyRule), {
      about: "The path or https address of the key that signed the packages.",
      otherwise: "that of Clusterd's publisher",
      wanted: "the file of the key with which the packages are signed, or its https address",
      example: "support_aventer.asc",
    }),
    packages: optional(withRule(z.string(), packagesRule), {
      about: "Where the packages are, as apt expects it: URL, suite and component.",
      otherwise: "that of Clusterd's publisher",
      wanted: "where the packages are, as apt expects it: URL, suite, component",
      example: '"http://mirror.example.com/Ubuntu/noble noble main"',
    }),
    base: optional(withRule(z.string(), versionedReferenceRule), {
      about: "An image of the system for which the packages were built.",
      otherwise: "that of Clusterd's publisher",
      wanted: "an image of the system for which the packages were built",
      example: '"ubuntu:24.04"',
    }),
  }),
  {
    wanted: "what differs from Clusterd's publisher: key, packages, base",
    example: "{ key: support_aventer.asc }",
  },
);

const own = (program: string) => ({
  custom: optional(custom(program), {
    about: "An existing image. This is the long form of `repository:tag`.",
  }),
  archive: optional(path(`"img/${program}-{version}.tar"`), {
    about: "A file from `docker save`.",
  }),
  build: optional(build, { about: "A Dockerfile to build." }),
});

/** Builds the schema for an `image` that is text: Docker's name of an image, or one of our `sources`. */
function imageName(sources: readonly string[], program: string, type = sources.map(show).join(" | ")) {
  const example = `"my/${program}:{version}"`;
  const sourceRule = oneOfRule(sources, `an image source, nor an image with its tag such as ${example}`);
  const rule: Rule<string> = (name) =>
    (referencePattern.test(name) ? versionedReferenceRule : sourceRule)(name);
  return field(withRule(z.string(), rule), {
    wanted: `an image with its tag or digest, or ${oneOf(sources)}`,
    example,
    // `string & {}` accepts any text, while an editor still offers the sources.
    type: `${type} | (string & {})`,
    editor: { enum: sources, pattern: referencePattern.source },
  });
}

const imageHint = (program: string): Hint => ({
  wanted: "an image with its tag or digest, an image source, or a mapping such as { build: ... }",
  example: `"my/${program}:{version}"`,
});

const ownImageSchema = (program: string) => onlyOne(z.strictObject(own(program)));

/** Builds the schema for the image of a program other than Mesos. */
export function serviceImageSchema(
  program: string,
  sources: readonly string[],
): z.ZodType<string | OwnImageInput> {
  return field(z.union([imageName(sources, program), ownImageSchema(program)]), imageHint(program));
}

const ownMesosImage = onlyOne(
  z.strictObject({
    clusterd: optional(clusterd, { about: "Clusterd's packages." }),
    deb: optional(deb, { about: "Your Debian package of Mesos." }),
    ...own("mesos"),
    installTree: optional(installTree, { about: "The folder that `make install` wrote." }),
  }),
);

export const mesosImageSchema = field(
  z.union([imageName(IMAGES, "mesos", "MesosImageName"), ownMesosImage]),
  {
    ...imageHint("mesos"),
    type: "MesosImage",
  },
);

export type OwnImageInput = z.output<ReturnType<typeof ownImageSchema>>;

/** The mapping form of `mesosImageSchema`. */
export type OwnMesosImageInput = z.output<typeof ownMesosImage>;

function onlyOne<S extends z.ZodObject>(schema: S): S {
  const names = Object.keys(schema.shape);
  return schema.superRefine((value, context) => {
    const given = Object.entries(value).flatMap(([name, part]) => (part === undefined ? [] : [name]));
    if (given.length === 1 || context.issues.length > 0) return;
    const message = given.length === 0 ? "the image has no source" : `the image has ${given.length} sources`;
    context.addIssue(customIssue({ message, remedy: `give it exactly one of the keys ${oneOf(names)}` }));
  });
}
