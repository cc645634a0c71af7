import assert from "node:assert/strict";
import flagFile from "../../../core/mesos/data/flags.json";
import { flagBuildOption } from "../../../core/mesos/flags/flag-history";
import { flagDefault, flagType, type MesosRole } from "../../../core/mesos/flags/flags";
import { flagValueFault } from "../../../core/mesos/flags/flag-values";

const tags = Object.keys(flagFile.versions);
const roles: readonly MesosRole[] = ["master", "agent"];

describe("Mesos flag value validation", () => {
  for (const [type, good, bad] of [
    [
      "duration",
      ["2secs", "1.5mins", "0ns", "10ms", "6hrs", "1weeks"],
      ["2", "2sec", "secs", "-1secs", "2 secs", ""],
    ],
    ["bytes", ["2GB", "4096B", "1KB"], ["2", "GB", "1.5GB", "2gb", "-1MB", ""]],
    ["bool", ["true", "false", "1", "0"], ["yes", "True", "", "2"]],
    ["int", ["0", "-1", "100"], ["1.5", "one", "", "1e3"]],
    ["double", ["0.1", "1", "-2.5", "1e-3"], ["", "x", "1,5", "NaN"]],
    ["json", ['{"a":1}', "[]", "/etc/acls", "file:///etc/acls"], ["{", "1", '"a"', "acls.json", ""]],
    ["path", ["/etc/c", "file:///etc/c"], ["c", "./c", "", "file://"]],
    ["int-list", ["0", "0,1"], ["", "a", "0,"]],
  ] as const) {
    it(`accepts the same ${type} values as Mesos`, () => {
      for (const text of good) assert.equal(flagValueFault(type, text), undefined, text);
      for (const text of bad) assert.notEqual(flagValueFault(type, text), undefined, text);
    });
  }

  it("suggests only values that are themselves valid", () => {
    for (const type of ["duration", "bytes", "bool", "int", "double", "json", "path", "int-list"]) {
      for (const text of ["", "2", "2 sec", "2gb", "yes", "1.0", "x"]) {
        const fault = flagValueFault(type, text);
        // The examples are YAML, so strip their quotes.
        const example = fault?.example.replace(/^(['"])(.*)\1$/, "$2");
        if (example !== undefined) assert.equal(flagValueFault(type, example), undefined, example);
      }
    }
  });

  it("accepts every default value of every Mesos version", () => {
    for (const tag of tags) {
      for (const role of roles) {
        for (const name of Object.keys(flagFile.flags[role])) {
          const type = flagType(role, tag, name);
          const text = flagDefault(role, tag, name);
          if (type === undefined || text === undefined) continue;
          assert.equal(flagValueFault(type, text), undefined, `${role} ${tag} --${name}=${text}`);
        }
      }
    }
  });
});

describe("flagBuildOption", () => {
  it("returns the configure option that Mesos must be built with to support a flag", () => {
    for (const tag of tags) {
      for (const role of roles) {
        for (const [name, row] of Object.entries(
          flagFile.flags[role] as Record<string, { onlyIf?: unknown }>,
        )) {
          const onLinux = row.onlyIf === undefined || row.onlyIf === "linux";
          const option = flagBuildOption(role, tag, name);
          if (onLinux) assert.equal(option, undefined, `${role} ${tag} --${name}`);
          if (typeof row.onlyIf === "string" && !onLinux) assert.match(option ?? "", /^--(?:en|with)/, name);
        }
      }
    }
    assert.equal(flagBuildOption("agent", "1.3.0", "lo_name"), "--with-network-isolator");
    assert.equal(flagBuildOption("agent", "1.4.0", "lo_name"), "--enable-port-mapping-isolator");
    assert.equal(flagBuildOption("agent", "1.0.0", "nvidia_gpu_devices"), undefined);
    assert.equal(flagBuildOption("agent", "1.6.0", "disk_profile_adaptor"), undefined);
  });
});
