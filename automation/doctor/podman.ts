import { coerce, lt } from "semver";
import type { PodmanFacts } from "../../core/engine/podman";
import { warning, type DoctorFinding } from "./finding";
import type { EngineSummary } from "./machine";

const tested = "5.8";

/** Lists what is refused, limited or untested on this Podman. */
export function podmanFindings(
  { systemd }: PodmanFacts,
  { rootless = false, version }: EngineSummary,
): DoctorFinding[] {
  const withoutSystemd = warning(
    "podman-systemd",
    "Podman does not use systemd",
    `health checks of your containers${rootless ? ", Docker tasks and the drill leader-freezes" : ""} need it, and are refused`,
    `systemctl ${rootless ? "--user " : ""}enable --now podman.socket`,
  );
  const withoutRoot = warning(
    "podman-rootless",
    "a rootless Podman cannot capture packets on this machine's network",
    "requests to agents are not recorded\nto record them, use root's Podman",
    "",
  );
  const old = warning(
    "podman-version",
    `Podman ${version} is older than ${tested}`,
    `mesos-matrix was only run on Podman ${tested}, and older versions imitate Docker less closely`,
    "",
  );
  const isOld = lt(coerce(version) ?? "0.0.0", `${tested}.0`);
  return [...(systemd ? [] : [withoutSystemd]), ...(rootless ? [withoutRoot] : []), ...(isOld ? [old] : [])];
}
