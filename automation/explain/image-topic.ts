import { rulesOfImage } from "../../core/config/compatibility/rules";
import { imageTraits, misspeltTag } from "../../core/mesos/images/image-quirks";
import { apacheVersions } from "../../core/mesos/images/apache";
import { apacheDifferences } from "../../core/mesos/images/apache-differences";
import { clusterdVersions } from "../../core/mesos/images/clusterd";
import { vendorImage, vendors, vendorVersions, type ImageVendor } from "../../core/mesos/images/images";
import { marathonKnownBad } from "../../core/mesos/services/marathon";
import { allVersions, findVersion, twinOf } from "../../core/mesos/versions";
import { presets, presetText } from "../../core/plan/containers/presets";
import type { TopicLine, TopicProvider, Topic } from "./topic";

const roles = ["master", "agent"] as const;

/** Image sources other than registries. */
const others: Readonly<Record<string, string>> = {
  apache: `a real Mesos that is built here from what the Apache Mesos project publishes: ${apacheVersions().join(", ")}`,
  clusterd: `Clusterd, which continues where Apache Mesos ended, from its publisher's packages: ${clusterdVersions().join(", ")}`,
  simulator: "a stand-in for Mesos that is built here: real ZooKeeper, real HTTP, no real Mesos",
  custom: "an image of your own, in a registry or on the engine",
  archive: "a saved image (docker save), which is loaded on every host that needs it",
  build: "a Dockerfile of your own, which is built on this machine",
  deb: "a Debian package of your own, installed with its dependencies on a base image",
  installTree: "the folder of your own make install, packed into an image with the libraries that it needs",
};

const howToWrite: Readonly<Record<string, string>> = {
  apache: "image: apache",
  clusterd: "image: clusterd",
  simulator: "image: simulator",
  custom: 'image: "my/mesos:{version}"',
  archive: 'image: { archive: "img/mesos-{version}.tar" }',
  build: "image: { build: { context: mesos } }",
  deb: 'image: { deb: "mesos_{version}_amd64.deb" }',
  installTree: 'image: { installTree: "builds/{version}" }',
};

/**
 * `explain` topics for images: a vendor (`mesosphere`), or a repository (`mesosphere/mesos-master`) with or
 * without a tag.
 */
export const imageSubject: TopicProvider = {
  kind: "image",
  find(word) {
    const simple = Object.hasOwn(others, word) ? others[word] : undefined;
    if (simple !== undefined) {
      const facts = [
        { label: "write", text: howToWrite[word] ?? "", source: "mesos-matrix docs/images.md" },
        ...rulesOfImage(word).map(({ id, title }) => ({ label: "limit", text: `${title} (rule ${id})` })),
        ...(word === "apache" ? apacheDifferences : []).map(({ fact, source }) => ({
          label: "differs",
          text: fact,
          source,
        })),
        ...(word === "apache" ? presets : [])
          .filter(({ otherImages }) => otherImages !== true)
          .map((preset) => ({ label: "presets", text: `${presetText(preset)}: ${preset.why}` })),
      ];
      return { kind: "image", name: word, title: simple, facts };
    }
    const vendor = vendors.find((one) => one === word);
    if (vendor !== undefined) return vendorTopic(vendor);
    const [, repository = "", tag = ""] =
      /^(?:docker\.io\/)?([\w.-]+\/[\w.-]+)(?::([\w.-]+))?$/.exec(word) ?? [];
    return repository === "" ? undefined : repositoryTopic(repository, tag);
  },
  names: () => [
    ...vendors,
    ...Object.keys(others),
    ...vendors.flatMap((vendor) => every(vendor).map(({ reference }) => reference)),
  ],
};

function vendorTopic(vendor: ImageVendor): Topic {
  return {
    kind: "image",
    name: vendor,
    title: `images of the registry account that image: ${vendor} stands for`,
    facts: [
      { label: "versions", text: vendorVersions(vendor).join(", ") },
      ...repositoriesOf(vendor).map((text) => ({ label: "repository", text })),
      ...quirks(vendor, newestOf(vendor)),
    ],
  };
}

function repositoryTopic(repository: string, tag: string): Topic | undefined {
  const name = tag === "" ? repository : `${repository}:${tag}`;
  if (repository === "mesosphere/marathon") return marathonTopic(name, tag);
  const meant = misspeltTag(repository, tag);
  if (meant !== undefined) {
    const text = `a typo by its publisher; the right one is ${repository}:${meant}`;
    const source = "https://hub.docker.com/r/mesosphere/mesos-master/tags";
    return { kind: "image", name, title: "a published image", facts: [{ label: "careful", text, source }] };
  }
  for (const vendor of vendors) {
    const here = every(vendor).filter((image) => image.repository === repository);
    const [first] = here.filter((image) => tag === "" || image.tag === tag);
    if (first === undefined) continue;
    const facts: TopicLine[] =
      tag === ""
        ? [
            { label: "tags", text: [...new Set(here.map((image) => image.tag))].join(", ") },
            ...quirks(vendor, newestOf(vendor)),
          ]
        : [
            {
              label: "holds",
              text: `Mesos ${[first.version, twinOf(first.version) ?? []].flat().join(", the same commit as ")}`,
            },
            ...quirks(vendor, first.version),
          ];
    const write = { label: "write", text: `image: ${vendor}` };
    return { kind: "image", name, title: `an image of ${vendor}`, facts: [...facts, write] };
  }
  return undefined;
}

function marathonTopic(name: string, tag: string): Topic {
  const bad = marathonKnownBad(tag);
  return {
    kind: "image",
    name,
    title: "an image of Marathon, tagged v and its version from 0.13 on",
    facts: [
      ...(bad === undefined
        ? []
        : [{ label: "careful", text: `it cannot start: ${bad.why}`, source: bad.source }]),
      { label: "write", text: "marathon: { version: ..., image: mesosphere }" },
    ],
  };
}

interface Published {
  readonly version: string;
  readonly repository: string;
  readonly tag: string;
  readonly reference: string;
}

function every(vendor: ImageVendor): Published[] {
  return allVersions().flatMap(({ tag: version }) =>
    roles.flatMap((role) => {
      const image = vendorImage(vendor, role, version);
      return image === undefined
        ? []
        : [{ ...image, version, reference: `${image.repository}:${image.tag}` }];
    }),
  );
}

function repositoriesOf(vendor: ImageVendor): string[] {
  return [...new Set(every(vendor).map(({ repository }) => repository))];
}

function newestOf(vendor: ImageVendor): string {
  return every(vendor).at(-1)?.version ?? "master";
}

function quirks(vendor: ImageVendor, version: string): TopicLine[] {
  if (findVersion(version) === undefined) return [];
  const traits = imageTraits(vendor, "master", version);
  const entry = roles.flatMap((role) => {
    const { entrypoint, cmd } = imageTraits(vendor, role, version);
    return entrypoint === undefined ? [] : [`${role}s ${[entrypoint, ...cmd].join(" ")}`];
  });
  return [
    { label: "fact", text: traits.fact, source: traits.source },
    ...(entry.length === 0
      ? []
      : [{ label: "starts", text: `${entry.join(", ")}; mesos-matrix passes its own arguments` }]),
    {
      label: "docker",
      text: traits.dockerCli ? "the docker client is in it" : "no docker client is known to be in it",
    },
    ...(traits.schema1
      ? [{ label: "manifest", text: "schema 1; it is converted if the engine refuses that" }]
      : []),
  ];
}
