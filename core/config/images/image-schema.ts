import { z } from "zod";
import { repositoryRule, tagRule } from "./docker-names";
import type { Finding } from "../problems/fault";
import { customIssue, field, withRule, recordWithKeyRule } from "../problems/hints";
import { buildArgNameRule, keyRule, packagesRule, placeholderRule, sourcePathRule } from "./image-rules";
import { imageNameRule, IMAGES } from "../fields/field-rules";
import { oneOf } from "../problems/wording";

const path = (example: string): z.ZodString =>
  field(withRule(z.string(), sourcePathRule), {
    wanted: "a path in quotes, in which {version} stands for the version",
    example,
  });

const custom = (program: string) =>
  field(
    z.strictObject({
      repository: field(withRule(z.string(), repositoryRule), {
        wanted: `a Docker repository such as my/${program}`,
        example: `my/${program}`,
      }),
      tag: field(withRule(z.string(), tagRule), {
        wanted: "a tag in quotes, in which {version} stands for the version",
        example: '"{version}"',
      }),
    }),
    { wanted: "a repository and a tag", example: `{ repository: my/${program}, tag: "{version}" }` },
  );

const build = field(
  z.strictObject({
    context: path("images/mesos"),
    dockerfile: path('"Dockerfile.{version}"').optional(),
    args: field(
      recordWithKeyRule(
        field(withRule(z.string(), placeholderRule), {
          wanted: "text, in quotes where YAML would read something else",
          example: '"{version}"',
        }),
        buildArgNameRule,
      ),
      {
        wanted: "a mapping from the Dockerfile's ARGs to text",
        example: '{ MESOS_VERSION: "{version}" }',
      },
    ).optional(),
  }),
  {
    wanted: "a folder with a Dockerfile, and what to build it with",
    example: '{ context: images/mesos, args: { MESOS_VERSION: "{version}" } }',
    remedyFor: (value) => (typeof value === "string" ? "{ context: ... } with this path" : undefined),
  },
);

const installTree = field(
  z.union([
    path('"builds/{version}"'),
    z.strictObject({
      folder: path('"builds/{version}"'),
      base: field(withRule(z.string(), baseImageRule), {
        wanted: "an existing base image with the system on which Mesos was built",
        example: '"ubuntu:22.04"',
      }).optional(),
    }),
  ]),
  { wanted: "the folder of a make install", example: '"builds/{version}"' },
);

const deb = field(
  z.union([
    path('"mesos_{version}_amd64.deb"'),
    z.strictObject({
      file: path('"mesos_{version}_amd64.deb"'),
      base: field(withRule(z.string(), baseImageRule), {
        wanted: "an image of the system for which the package was built",
        example: '"ubuntu:24.04"',
      }).optional(),
    }),
  ]),
  { wanted: "the file of a Debian package", example: '"mesos_{version}_amd64.deb"' },
);

const clusterd = field(
  z.strictObject({
    key: field(withRule(z.string(), keyRule), {
      wanted: "the file of the key with which the packages are signed, or its https address",
      example: "support_aventer.asc",
    }).optional(),
    packages: field(withRule(z.string(), packagesRule), {
      wanted: "where the packages are, as apt expects it: URL, suite, component",
      example: '"http://mirror.example.com/Ubuntu/noble noble main"',
    }).optional(),
    base: field(withRule(z.string(), baseImageRule), {
      wanted: "an image of the system for which the packages were built",
      example: '"ubuntu:24.04"',
    }).optional(),
  }),
  {
    wanted: "what differs from Clusterd's publisher: key, packages, base",
    example: "{ key: support_aventer.asc }",
  },
);

const own = (program: string) => ({
  custom: custom(program).optional(),
  archive: path(`"img/${program}-{version}.tar"`).optional(),
  build: build.optional(),
});

/** Builds the schema for a component's custom image, which comes from a registry, an archive or a Dockerfile. */
export const ownImageSchema = (program: string) => onlyOne(z.strictObject(own(program)));

const ownMesosImage = onlyOne(
  z.strictObject({
    clusterd: clusterd.optional(),
    deb: deb.optional(),
    ...own("mesos"),
    installTree: installTree.optional(),
  }),
);

/** The schema for a Mesos image, which is either the name of a built-in source or a custom image. */
export const mesosImageSchema = field(
  z.union([withRule(z.string(), imageNameRule).meta({ enum: IMAGES }), ownMesosImage]),
  {
    wanted: "an image source such as simulator or mesosphere",
    example: "simulator",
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
    context.addIssue(customIssue({ message, cure: `write one of ${oneOf(names)}` }));
  });
}

function baseImageRule(reference: string): Finding | undefined {
  const [, repository = reference, tag = "latest"] = /^(.+):([^:/]+)$/.exec(reference) ?? [];
  return repositoryRule(repository) ?? tagRule(tag);
}
