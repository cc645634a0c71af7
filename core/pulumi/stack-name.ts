// A stack's full name is `organization/project/name`. Only Pulumi Cloud has organizations. In every other backend the
// first part is the word `organization`, and Pulumi gets the short name, which is all that an old layout accepts.

/** Whether a backend is Pulumi Cloud, or a self-hosted copy of it. */
export function isService(url: string): boolean {
  return /^https?:/.test(url);
}

export function shortName(stack: string): string {
  return stack.slice(stack.lastIndexOf("/") + 1);
}

/** Whether only Pulumi Cloud can have a stack of this name. */
export function namesOrganization(stack: string): boolean {
  return stack.includes("/") && !stack.startsWith("organization/");
}

/** Completes `organization/name`. A short name stays as it is. */
export function withProject(stack: string, project: string): string {
  return stack.replace(
    /^([^/]+)\/([^/]+)$/,
    (_, owner: string, name: string) => `${owner}/${project}/${name}`,
  );
}

/** Returns the full name for the one that Pulumi was given. */
export function fullName(stack: string, project: string): string {
  return withProject(stack.includes("/") ? stack : `organization/${stack}`, project);
}

/**
 * Returns the full name that the user has given for a stack: in the name itself, or else in PULUMI_STACK.
 * @param variable the value of PULUMI_STACK, which may be meant for another stack or project
 */
export function givenFullName(stack: string, project: string, variable = ""): string | undefined {
  if (stack.includes("/")) return withProject(stack, project);
  const named = withProject(variable, project);
  return named.endsWith(`/${project}/${stack}`) ? named : undefined;
}
