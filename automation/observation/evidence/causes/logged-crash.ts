import { fatalException } from "../../../../core/observation/stack-traces";
import type { Cause } from "./cause";

/** Errors from which a JVM program rarely recovers, even if it logs them and shuts down in good order. */
const jvmError = /^(?:Caused by: )?java\.lang\.(?!Assertion)\w+Error\b/;

/** A test often starts its scheduler in the background, and reports only that it did not come up. */
export const loggedCrash: Cause = {
  id: "logged-crash",
  title: "a program of the test that crashed, according to its own log",
  source: "stack traces of the JVM and Python",
  find: ({ testLogs = [] }) => {
    for (const { file, lines } of testLogs) {
      const line = fatalException(lines)?.[0] ?? lines.findLast((text) => jvmError.test(text));
      if (line !== undefined)
        return `a program of the test failed with ${line.replace(/^Caused by: |^Exception in thread "[^"]*" /, "")}\n  see ${file}`;
    }
    return undefined;
  },
};
