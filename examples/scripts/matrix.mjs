// Tests the sample framework on two versions of Mesos, and fails if a cell does: node matrix.mjs
import { writeFileSync } from "node:fs";
import { formatReport, runMatrix } from "mesos-matrix/automation";

const report = await runMatrix(
  {
    cluster: { mesos: { image: "apache" }, timings: "fast" },
    axes: { mesos: ["1.4.3", "1.11.0"] },
    test: { command: ["node", `${import.meta.dirname}/../node-framework/main.js`] },
  },
  { reporter: "terminal", retry: 1 },
);

writeFileSync("summary.md", formatReport(report, "markdown"));
process.exitCode = report.exitCode;
