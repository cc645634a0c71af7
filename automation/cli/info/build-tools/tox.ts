import * as path from "node:path";
import { out, type Detector } from "./project";

/** Where tox looks for its settings, in its own order. `base` has the defaults, and `named` + NAME an environment. */
const configs = [
  { file: "tox.ini", says: /^\[(?:tox\]|testenv)/m, base: "testenv", named: "testenv:" },
  { file: "setup.cfg", says: /^\[tox:tox\]/m, base: "testenv", named: "testenv:" },
  { file: "pyproject.toml", says: /^\s*legacy_tox_ini\s*=/m, base: "testenv", named: "testenv:" },
  { file: "pyproject.toml", says: /^\[tool\.tox\b/m, base: "tool.tox.env_run_base", named: "tool.tox.env." },
  { file: "tox.toml", says: /\S/, base: "env_run_base", named: "env." },
] as const;

/**
 * tox hides all variables from the tests, except those in `pass_env`. tox 3 and tox 4 each have a variable that adds
 * to that list, and ignore the other's.
 */
export const tox: Detector = (project, { variable }) => {
  const config = configs.find(({ file, says }) => says.test(project.text(file)));
  if (config === undefined) return undefined;
  const text = project.text(config.file);
  const pytest = /\bpy\.?test\b(?!\])/.test(text);
  const own = variable === undefined || variable.startsWith("MESOS_") ? [] : [variable];
  const names = ["MESOS_*", "LIBPROCESS_*", ...own, ...(pytest ? ["PYTEST_ADDOPTS"] : [])];
  // An option in the project's own command overrides PYTEST_ADDOPTS.
  const ownJunit = /--junit-?xml[= ]+["']?([^\s"',]+)/.exec(text)?.[1];
  return {
    file: config.file,
    command: ["tox"],
    build: ["tox", "--notest"],
    env: {
      TOX_OVERRIDE: passEnvKeys(text, config)
        .map((key) => `${key}+=${names.join(",")}`)
        .join(";"),
      TOX_TESTENV_PASSENV: names.join(" "),
      // pytest expands the last variable itself, so that each of tox's environments gets its own file.
      ...(pytest ? { PYTEST_ADDOPTS: `--junitxml="${out}/junit-$TOX_ENV_NAME.xml"` } : {}),
    },
    ...(pytest ? { junit: ownJunit === undefined ? "junit-*.xml" : globOf(ownJunit) } : {}),
    turns: "tox installs the project into the same .tox folder in every cell",
    note: "tox passes on only the variables in its pass_env; TOX_OVERRIDE (tox 4) and TOX_TESTENV_PASSENV (tox 3) add ours",
  };
};

/** Lists every place that sets `pass_env`, in the spelling used there. An environment's own list replaces the default. */
function passEnvKeys(
  text: string,
  { base, named }: { readonly base: string; readonly named: string },
): string[] {
  const keys = new Map([[base, "pass_env"]]);
  // tox 4.13 ignores an addition to a section that the file does not have.
  const hasBase = text.includes(`[${base}]`);
  for (const section of text.split(/^(?=\s*\[\w[^\]\n]*\]\s*(?:#.*)?$)/m)) {
    const name = /^\s*\[([^\]\n]+)\]/.exec(section)?.[1] ?? "";
    const key = /^\s*(pass_?env)\s*[=:]/m.exec(section)?.[1] ?? (hasBase ? undefined : "pass_env");
    if (key === undefined) continue;
    if (name === base) keys.set(base, key);
    else if (name.startsWith(named))
      for (const one of expand(name.slice(named.length).replaceAll(/["' ]/g, "")))
        keys.set(named + one.replaceAll(".", "\\."), key);
  }
  return [...keys].map(([section, key]) => `${section}.${key}`);
}

/** Expands a section name such as `py{39,312}-it,lint` into the names of its environments. */
function expand(names: string): string[] {
  return names.split(/,(?![^{]*\})/).flatMap((name) => {
    const [, before = "", choices, after = ""] = /^(.*?)\{([^}]*)\}(.*)$/.exec(name) ?? [];
    return choices === undefined
      ? [name]
      : choices.split(",").flatMap((choice) => expand(before + choice + after));
  });
}

/** Matches a JUnit file by its name alone, because tox's substitutions can stand for any folder. */
function globOf(file: string): string {
  return `{,.tox/}**/${path.posix.basename(file.replaceAll("{/}", "/").replaceAll(/\{[^}]*\}/g, "*"))}`;
}
