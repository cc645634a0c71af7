import assert from "node:assert/strict";
import * as path from "node:path";
import * as tagLists from "../../../core/images/registry/tags";
import { resolveImages } from "../../../core/images/resolve";
import { flagNames } from "../../../core/mesos/flags/flags";
import { quietOptions } from "../../helpers/harness";
import { replace } from "../../helpers/replace";
import { json, lines } from "../fake/docker";
import { imageOf } from "../fake/images";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec } from "../fixtures";
import { imagesOf } from "./resolved";

const apache = 'mesos: { version: "1.8.1", image: apache }';
const own = (image: string): string => `mesos: { version: "1.8.1", image: ${image} }`;

describe("what a stack stores of an image", () => {
  const machine = useFakeMachine();
  beforeEach(() => (machine.hasImages = true));

  for (const [agents, request] of [
    ["{}", '["agent","1.8.1",{"kind":"apache"},""]'],
    ["{ java: false }", '["agent","1.8.1",{"kind":"apache"},""]'],
    ["{ java: true }", '["agent","1.8.1",{"kind":"apache"},{"java":true},""]'],
    ["{ install: apt-get install -y jq }", '["agent","1.8.1",{"kind":"apache"},"apt-get install -y jq",""]'],
  ])
    it(`is the request that earlier releases stored for the agents ${agents}`, async () => {
      const images = await imagesOf(`${apache}\nagents: [${agents}, {}]`);
      assert.equal(images["agents[0]"]?.asked, request);
      assert.equal(images["agents[1]"]?.asked, '["agent","1.8.1",{"kind":"apache"},""]');
    });

  it("names no folder of this machine", async () => {
    const requestOf = async (file: string): Promise<string> =>
      (await imagesOf(own(`{ archive: ${JSON.stringify(file)} }`))).masters!.asked;
    const [inside, outside, other] = ["shop/build/mesos.tar", "ann/mesos.tar", "ann/other.tar"].map((file) =>
      machine.file(file, ""),
    );
    process.chdir(machine.at("shop"));
    assert.equal(await requestOf(inside!), await requestOf("./build/mesos.tar"));
    assert.doesNotMatch(await requestOf(outside!), /ann/);
    assert.notEqual(await requestOf(outside!), await requestOf(other!));
  });

  it("has the names of its build arguments, but not their values", async () => {
    machine.file("rc/Dockerfile", "FROM scratch\n");
    const { masters } = await imagesOf(own("{ build: { context: rc, args: { TOKEN: s3cret } } }"));
    assert.match(masters!.asked, /"args":\{"TOKEN":""\}/);
  });

  it("is the same for another checkout, until a file that reaches the image changes", async () => {
    const madeFrom = async (checkout: string): Promise<string | undefined> => {
      const context = path.dirname(machine.file(`${checkout}/Dockerfile`, "FROM scratch\nCOPY . /\n"));
      machine.file(`${checkout}/.dockerignore`, "notes\n");
      machine.file(`${checkout}/notes`, checkout);
      const keys = `${apache}\ncontainers: { web: { build: ${JSON.stringify(context)} } }`;
      return (await imagesOf(keys, { platform: "linux/amd64" }))["containers.web"]?.madeFrom;
    };
    const pinned = await madeFrom("first");
    assert.match(pinned ?? "", /^[0-9a-f]{12}$/);
    assert.equal(await madeFrom("second"), pinned);
    machine.file("second/app", "new");
    assert.notEqual(await madeFrom("second"), pinned);
  });

  it("is, with `install`, the name of release 0.2.0, which follows from the base image and the script", async () => {
    const nameOf = async (Id: string, install: string): Promise<string | undefined> => {
      machine.on(/image inspect my\/mesos/, json([imageOf("mesos", [], { Id })]));
      return (await imagesOf(`${own("my/mesos:1")}\nagents: [{ install: ${install} }]`))["agents[0]"]
        ?.reference;
    };
    const released = "mesos-matrix/agent-software:a0171d4a72ac";
    assert.equal(await nameOf("sha256:1", "a"), released);
    assert.notEqual(await nameOf("sha256:1", "b"), released);
    assert.notEqual(await nameOf("sha256:2", "a"), released);
  });
});

for (const mesos of ["version: 1.12.0-rc1", "commit: abcdef0123456789, base: 1.4.3"])
  describe(`the flags in the --help of an image with ${mesos}`, () => {
    const machine = useFakeMachine();

    /** Its programs have the flags of 1.11.0, except `strict`, and the master has a new one. */
    function resolve(keys: string, onProgress?: (line: string) => void): ReturnType<typeof imagesOf> {
      return imagesOf(
        `mesos: { ${mesos}, image: { archive: rc.tar } }\n${keys}`,
        onProgress && { onProgress },
      );
    }

    beforeEach(() => {
      machine.hasImages = true;
      // The flags of an image are read only once in a process.
      machine.file("rc.tar", machine.path);
      for (const [role, program, more] of [
        ["master", /mesos-master .*--help/, ["brand_new"]],
        ["agent", /mesos-(?:agent|slave) .*--help/, []],
      ] as const) {
        const names = [...flagNames(role, "1.11.0"), ...more].filter((name) => name !== "strict");
        machine.on(program, lines(names.map((name) => `  --${name}=VALUE`)));
      }
    });

    it("may be those of only one role", async () => {
      const images = await resolve("flags: { brand_new: 1, isolation: posix/cpu }");
      const owners = Object.keys(images).filter((owner) => images[owner]?.flags?.includes("brand_new"));
      assert.deepEqual(owners, ["masters"]);
    });

    it("refuse all others together, and suggest a similar one", () =>
      assert.rejects(resolve("flags: { brand_nwe: 1 }\nagents: [{ flags: { strict: true } }]"), {
        message:
          /^flags: the master and agent in \S+archive:\w+ have no flag --brand_nwe\n {2}did you mean brand_new\?\nagents\[0\]\.flags: the agent in \S+ has no flag --strict\n {2}remove it$/,
      }));

    it("lead to a warning about a variable that the image ignores", async () => {
      const warnings: string[] = [];
      await resolve("masters: { env: { MESOS_BRAND_NEW: a, MESOS_BRAND_NWE: a } }", (line) =>
        warnings.push(line),
      );
      assert.equal(warnings.length, 1);
      assert.match(warnings.join(), /"MESOS_BRAND_NWE" is not a flag of \S+archive:.*\n.*MESOS_BRAND_NEW\?/);
    });

    it("include switches and aliases, but no flag that a description mentions", async () => {
      const help = [
        "Usage: mesos-master [options]",
        "  --[no-]authenticate_agents, --[no-]authenticate_slaves   --quiet is not needed",
        "                       --mentioned=1 is an example",
        "  --work_dir=VALUE     Path of the work directory",
      ];
      machine.on(/--help/, lines(help));
      const { masters } = await resolve("");
      assert.deepEqual(masters?.flags, ["authenticate_agents", "authenticate_slaves", "work_dir"]);
    });

    it("are unknown if another program answers, so that Mesos decides", async () => {
      machine.on(/--help/, lines(["Usage: wrapper", "  --verbose   says more"]));
      assert.equal((await resolve("flags: { brand_nwe: 1 }")).masters!.flags, undefined);
    });
  });

describe("the error for a missing image", () => {
  const machine = useFakeMachine();

  /** Asks a registry that lists these tags, and has none of the version. */
  function find(mesos: string, tags: string[]): Promise<unknown> {
    machine.fail(/^docker pull /, "manifest unknown");
    machine.on(/image inspect zookeeper/, json([imageOf("zookeeper")]));
    replace(tagLists, "listTags", () => ({ tags }));
    return imagesOf(`mesos: ${mesos}`);
  }

  it("suggests the nearest real versions, a custom build and the simulator for a release candidate", () =>
    assert.rejects(find("1.9.0-rc1", []), {
      message:
        /^no real image of Mesos 1\.9\.0-rc1 was found; the nearest are 1\.9\.0, 1\.8\.1, 1\.8\.0\n.*installTree.*\n.*image: simulator$/,
    }));

  it("suggests similar tags, if the repository has any", async () => {
    const mesos = "{ version: 1.4.3, image: mesosphere }";
    const tags = ["latest", "0.28.2", "1.4.1", "1.4.10", "1.4.2", "1.5.0", "1.40.0"];
    await assert.rejects(find(mesos, tags), /the tags near 1\.4\.3 are 1\.4\.2, 1\.4\.1, 1\.4\.10, /);
    await assert.rejects(find(mesos, []), /has no tags at all/);
  });

  it("recommends a line of ZooKeeper rather than a release with an outdated Java", async () => {
    machine.hasImages = true;
    const spec = clusterSpec({ zookeeper: { count: 1, version: "3.0.0", image: { kind: "apache" } } });
    await assert.rejects(resolveImages(spec, quietOptions), /\{version: "\d+\.\d+"\}/);
  });
});
