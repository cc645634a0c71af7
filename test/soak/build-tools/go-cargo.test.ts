import assert from "node:assert/strict";
import { SampleProject } from "../../helpers/build-tools/sample-project";
import { needsClusters } from "../../helpers/needs";

const goTest = `//go:build integration

package scheduler

import ("net/http"; "os"; "testing")

// Go's test cache does not notice variables that are read before the tests start.
var master, out = os.Getenv("MESOS_MASTER"), os.Getenv("MESOS_MATRIX_OUT")

func TestState(t *testing.T) {
	if master == "" { return }
	os.WriteFile(out+"/ran", nil, 0o644)
	if response, err := http.Get("http://" + master + "/master/state.json"); err != nil || response.StatusCode != 200 {
		t.Fatal("no state.json", err)
	}
}
`;

needsClusters(2).describe("the file that init writes for a compiled language", function () {
  this.timeout(1_200_000);

  it("runs a tagged Go test in a workspace's second module, despite the test cache", async () => {
    using project = new SampleProject({
      "go.work": "go 1.19\n\nuse (\n\t.\n\t./scheduler\n)\n",
      "go.mod": "module sample\n\ngo 1.19\n",
      "sample.go": "package sample\n",
      "scheduler/go.mod": "module scheduler\n\ngo 1.19\n",
      "scheduler/state_test.go": goTest,
    });
    project.shell("go", "test", "-tags=integration", "./...", "./scheduler/...");
    const { failed, tookTurns } = await project.initAndRun();
    assert.match(failed.testTail.join("\n"), /FAIL: TestState/);
    assert.equal(tookTurns, false);
  });

  it("runs a Go test in a nested module, without a workspace", async () => {
    using project = new SampleProject({
      "go.mod": "module sample\n\ngo 1.19\n",
      "sample_test.go": 'package sample\n\nimport "testing"\n\nfunc TestUnit(t *testing.T) {}\n',
      "cluster tests/go.mod": "module scheduler\n\ngo 1.19\n",
      "cluster tests/state_test.go": goTest,
    });
    const { failed } = await project.initAndRun();
    assert.match(failed.testTail.join("\n"), /ok\s+sample[^]*FAIL: TestState/);
  });

  it("runs an ignored Rust test in a workspace's second package", async () => {
    const manifest = (name: string): string =>
      `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2021"\n`;
    using project = new SampleProject({
      "Cargo.toml": `${manifest("sample")}\n[workspace]\nmembers = ["scheduler"]\n`,
      "src/lib.rs": "//! ```ignore\n//! not Rust\n//! ```\n",
      "scheduler/Cargo.toml": manifest("scheduler"),
      "scheduler/src/lib.rs": `
#[test]
#[ignore]
fn state() {
    use std::io::{Read, Write};
    let master = match std::env::var("MESOS_MASTER") { Ok(master) => master, Err(_) => return };
    std::fs::write(std::env::var("MESOS_MATRIX_OUT").unwrap() + "/ran", "").unwrap();
    let mut stream = std::net::TcpStream::connect(master).unwrap();
    stream.write_all(b"GET /master/state.json HTTP/1.1\\r\\nHost: master\\r\\n\\r\\n").unwrap();
    let mut status = [0; 12];
    stream.read_exact(&mut status).unwrap();
    assert_eq!(&status, b"HTTP/1.1 200");
}
`,
    });
    project.shell("cargo", "test");
    const { passed, failed, tookTurns } = await project.initAndRun();
    assert.match(failed.testTail.join("\n"), /test state \.\.\. FAILED/);
    assert.doesNotMatch([...passed.testTail, ...failed.testTail].join("\n"), /Compiling/);
    assert.equal(tookTurns, false);
  });
});
