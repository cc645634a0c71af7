import { type Finding, type Rule, show } from "./fault";

export const envNameRule: Rule<string> = (name) => {
  if (/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) return undefined;
  return {
    message: `${show(name)} is not a valid variable name (letters, digits and _, not starting with a digit)`,
    remedy: "write it like MESOS_LOGGING_LEVEL",
  };
};

/** Checks the name of an environment variable for a master or an agent. */
export const mesosEnvNameRule: Rule<string> = (name) =>
  envNameRule(name) ?? fatalForMesos(name, "the process");

/**
 * Checks the name of an environment variable for Marathon. Variables that set flags are rejected, because Marathon
 * versions differ in how they map MARATHON_X to --x, and some expand the value in a shell.
 */
export const marathonEnvNameRule: Rule<string> = (name) => {
  const flag = /^MARATHON_(?:CMD_)?(\w+)$/i.exec(name)?.[1]?.toLowerCase();
  if (flag !== undefined) {
    return {
      message: `${show(name)} is read by only some versions of Marathon, and not consistently`,
      remedy: `write flags: { ${flag}: ... } instead`,
    };
  }
  return envNameRule(name) ?? fatalForMesos(name, "the libmesos in Marathon");
};

/** Checks the name of an environment variable for the test command. */
export const testEnvNameRule: Rule<string> = (name) => {
  if (name.startsWith("MESOS_MATRIX_")) {
    return {
      message: `${show(name)} is reserved for the variables that mesos-matrix passes to the test`,
      remedy: "use a name that does not begin with MESOS_MATRIX_",
    };
  }
  return envNameRule(name) ?? fatalForMesos(name, "a framework that uses libmesos");
};

/**
 * Rejects MESOS_VERSION and MESOS_HELP in any letter case, because Mesos reads them as its boolean `version` and `help`
 * flags. In every Mesos version, the value either fails to parse or makes the process print a message and exit
 * (stout/flags.hpp).
 */
function fatalForMesos(name: string, who: string): Finding | undefined {
  const flag = /^MESOS_(VERSION|HELP)$/i.exec(name)?.[1]?.toLowerCase();
  if (flag === undefined) return undefined;
  return {
    message: `${show(name)} is fatal: Mesos reads it as the flag --${flag}, and ${who} exits at once`,
    remedy:
      flag === "version"
        ? "remove it (masters and agents get their version from `version:`), or use a name such as MY_MESOS_VERSION"
        : "remove it, or use another name",
  };
}
