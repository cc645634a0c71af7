// The names under which the parts of a matrix's schema are exported.
import type { z } from "zod";
import { matrixFileSchema } from "../../core/config/files/file-schema";
import { partAt, type PublicTypes } from "./public-type";

const at = (path: string): z.ZodType => partAt(matrixFileSchema, path);

export const matrixTypes: PublicTypes = {
  MatrixSettings: {
    about: "The keys of a matrix file (docs/matrix.md). Relative paths start at the working directory.",
    of: matrixFileSchema,
    omit: ["apiVersion", "kind"],
    changes: {
      name: { about: "The matrix's name in reports.", default: "matrix" },
      cluster: { needed: false, otherwise: "one master and one agent on this machine" },
    },
  },
  VersionRange: { about: "A range of Mesos versions.", of: at("axes") },
  TestSettings: {
    about:
      "The test of a matrix. It finds its cluster in variables such as `MESOS_MATRIX_MASTER`, and passes by exiting with 0.",
    of: at("test"),
  },
  TestImage: { about: "An image that is built for the test.", of: at("test.image") },
  TestUpgrade: { about: "An upgrade during a matrix's test.", of: at("test.upgrade") },
  TestDrillSettings: {
    about: 'A fault during a matrix\'s test (docs/drills.md). Durations have a unit, such as `"20s"`.',
    of: at("test.drill"),
  },
  DrillSettings: {
    about: 'A drill with its details. Durations include a unit, such as `"20s"`.',
    of: at("test.drill"),
    only: ["name", "when", "after", "for", "recovery", "waive", "container"],
    changes: {
      name: { about: "Which fault to cause.", needed: true },
      when: {
        about: "What the fault waits for: a running task, a subscribed framework, or nothing.",
        type: "DrillMoment",
      },
      waive: { about: "The ids of the claims that must not fail the drill.", type: "readonly ClaimId[]" },
    },
  },
  DrillMessage: { about: "One call or one event of the scheduler API.", of: at("test.drill.when") },
  SchedulerCall: {
    about: "The type of a message from a scheduler to Mesos.",
    of: at("test.drill.when.call"),
  },
  SchedulerEvent: {
    about: "The type of a message from Mesos to a scheduler.",
    of: at("test.drill.when.event"),
  },
  TaskState: { about: "The state of a Mesos task.", of: at("test.drill.when.state") },
};
