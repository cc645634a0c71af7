import { mesosDnsBuilt } from "../../mesos/services/mesos-dns";
import { type Rule, show } from "../../validation/fault";
import { oneOfRule } from "../../validation/mistake";

const MAX_MARATHONS = 9;

/** The image source names that each service accepts under `image`. */
export const ZOOKEEPER_IMAGES = ["apache"] as const;
export const MARATHON_IMAGES = ["simulator", "mesosphere"] as const;
export const MESOS_DNS_IMAGES = ["go", "mesosphere"] as const;
export const LOAD_BALANCER_IMAGES = ["haproxy", "marathon-lb"] as const;

/**
 * Checks the format of a Marathon version, such as `1.8.244`, `0.8.1.1` or `1.4.0-RC8`. A separate rule checks that its
 * release line (major.minor) is known.
 */
export const marathonVersionRule: Rule<string> = (version) => {
  if (/^\d{1,2}\.\d{1,3}\.\d{1,4}(?:\.\d{1,2})?(?:-RC\d{1,2})?$/.test(version)) return undefined;
  return {
    message: `${show(version)} is not a Marathon version (three numbers, plus -RC1, -RC2, ... for a candidate)`,
    remedy: 'write it like "1.8.244"',
  };
};

/** Checks the number of Marathon instances. An even number is allowed, because ZooKeeper elects the leader. */
export const marathonCountRule: Rule<number> = (count) => {
  if (count >= 1 && count <= MAX_MARATHONS) return undefined;
  return count < 1
    ? { message: `${count} Marathons cannot run any app`, remedy: "write 1 or more, or remove marathon" }
    : {
        message: `${count} Marathons exceed the limit of ${MAX_MARATHONS}: all but the leader only stand by`,
        remedy: `write ${MAX_MARATHONS} or less`,
      };
};

export const mesosDnsVersionRule: Rule<string> = (version) => {
  if (/^\d{1,2}\.\d{1,2}\.\d{1,2}(?:-rc\d{1,2})?$/.test(version)) return undefined;
  // Most releases have no image, so a list of them would lead to the next error.
  return {
    message: `${show(version)} is not a version of Mesos-DNS`,
    remedy: `write it like "${mesosDnsBuilt}"`,
  };
};

/** Checks the domain that Mesos-DNS serves. */
export const domainRule: Rule<string> = (domain) => {
  const label = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";
  if (domain.length <= 100 && new RegExp(`^${label}(?:\\.${label})*$`).test(domain)) return undefined;
  return {
    message: `${show(domain)} is not a domain: words of a-z, 0-9 and hyphens, joined by dots`,
    remedy: "write it like mesos",
  };
};

export const loadBalancerVersionRule: Rule<string> = (version) =>
  /^\d{1,2}\.\d{1,3}(?:\.\d{1,3})?$/.test(version)
    ? undefined
    : {
        message: `${show(version)} is not a version of HAProxy or of marathon-lb`,
        remedy: 'write it like "2.6" for haproxy or "1.14.1" for marathon-lb',
      };

export const loadBalancerModeRule = oneOfRule(["events", "poll"], "a way to detect changes");

/** Checks a value of the HAPROXY_GROUP label. `*` matches every app. */
export const groupNameRule: Rule<string> = (group) =>
  /^(?:\*|[\w.-]{1,100})$/.test(group)
    ? undefined
    : {
        message: `${show(group)} is not a value of the label HAPROXY_GROUP: letters, digits, _ . and -`,
        remedy: "write external, or the group that your apps name",
      };
