import { randomInt } from "node:crypto";
import { alreadyExists, violated } from "./errors";
import { type Handlers, type Project, projectId, type Resource } from "./project";

const noAccounts = "iam.disableServiceAccountCreation";

/**
 * Implements the IAM and Resource Manager methods that the provider and mesos-matrix call, keyed by method
 * id.
 */
export function iamHandlers(project: Project): Handlers {
  return {
    "iam.projects.serviceAccounts.create": ({ path, body }) => {
      if (project.restrictions.constraints?.includes(noAccounts) === true)
        throw violated(noAccounts, projectId);
      const email = `${String(body.accountId)}@${projectId}.iam.gserviceaccount.com`;
      const name = `${path}/${email}`;
      if (project.resources.has(name)) throw alreadyExists(name);
      const uniqueId = String(randomInt(2 ** 40));
      project.resources.set(name, { ...(body.serviceAccount as Resource), name, email, projectId, uniqueId });
      return project.get(name);
    },
    "iam.projects.serviceAccounts.get": ({ path }) => project.get(path),
    "iam.projects.serviceAccounts.list": () => ({ accounts: project.all("serviceAccounts") }),
    "iam.projects.serviceAccounts.delete": ({ path }) => {
      project.resources.delete(String(project.get(path).name));
      return {};
    },
    "cloudresourcemanager.projects.testIamPermissions": ({ body }) => ({
      permissions: (body.permissions as string[]).filter(
        (name) => project.restrictions.deniedPermissions?.includes(name) !== true,
      ),
    }),
    "cloudresourcemanager.projects.getEffectiveOrgPolicy": ({ body }) => {
      const constraint = String(body.constraint);
      const on = project.restrictions.constraints?.includes(constraint.replace("constraints/", "")) === true;
      return constraint.endsWith("vmExternalIpAccess")
        ? { constraint, listPolicy: { allValues: on ? "DENY" : "ALLOW" } }
        : { constraint, booleanPolicy: on ? { enforced: true } : {} };
    },
  };
}
