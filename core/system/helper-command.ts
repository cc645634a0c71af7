import * as path from "node:path";

/** The programs that Pulumi's providers start, by their path below dist/. Stacks store these names. */
export type Helper = `${string}main`;

/**
 * Finds Node and this package on whichever machine runs the stack, because `pulumi destroy` and `pulumi refresh` run
 * none of our code first. It tries our variables, then the Pulumi project and the folders above it, and then the link
 * that a program leaves (core/system/installation.ts). The search stops below a shared folder such as /tmp, in
 * which another user could plant a program.
 *
 * Stacks store this text, so any change makes every command run again. It also passes through the user's login shell as
 * a ProxyCommand, so it has no line break, single quote, backslash or `!`.
 */
const launcher = [
  "p=$MESOS_MATRIX_PACKAGE; d=$PWD",
  'until [ -n "$p" ] || [ -z "$d" ] || [ -k "$d" ]',
  'do for c in "$d" "$d/node_modules/mesos-matrix"',
  'do [ -f "$c/dist/engine/ssh/script-main.js" ] && p=$c',
  "done; d=${d%/*}; done",
  "f=${p:-${XDG_STATE_HOME:-$HOME/.local/state}/mesos-matrix/installation}/dist/$1.js",
  '[ -f "$f" ] || { echo "mesos-matrix is not installed in $PWD: run npm install, or set MESOS_MATRIX_PACKAGE to its folder" >&2; exit 3; }',
  'exec "${MESOS_MATRIX_NODE:-node}" "$f" "$2"',
].join("; ");

/** Returns the command that starts a helper, and names no path of this machine. The caller adds its one argument. */
export function helperCommand(helper: Helper): string[] {
  return ["/bin/sh", "-c", launcher, "sh", helper];
}

/** The environment in which a stack uses this installation's helpers, whichever installation created it. */
export function helperVariables(): Record<string, string> {
  return {
    MESOS_MATRIX_NODE: process.execPath,
    MESOS_MATRIX_PACKAGE: path.resolve(__dirname, "..", "..", ".."),
    // The ssh commands that 0.4.0 and 0.5.0 stored read these two.
    MESOS_MATRIX_SSH_NODE: process.execPath,
    MESOS_MATRIX_SSH_HELPERS: path.join(__dirname, "..", "ssh"),
  };
}
