import assert from "node:assert/strict";
import { isMasterProcess } from "../../../core/mesos/master-signs";

describe("isMasterProcess", () => {
  it("tells a master from a program that only names one", () => {
    const masters = [
      "mesos-master",
      "/src/.libs/lt-mesos-local --quiet",
      "qemu-x86_64 /usr/sbin/mesos-master",
    ];
    const others = [
      "wait-for mesos-master",
      "curl http://mesos-master",
      "mesos-master-exporter",
      "mesos-agent",
    ];
    assert.deepEqual([...masters, ...others].filter(isMasterProcess), masters);
  });
});
