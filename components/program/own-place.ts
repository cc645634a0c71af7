import { isService, namesOrganization, pointerTo } from "../../core/pulumi/backend-choice";
import type { Unknown } from "../../core/pulumi/failure";
import { projectAround, usersBackend } from "../../core/pulumi/locate-stack";
import { type ProgramPlace, recordProgramPlace } from "../../core/records/program-record";

/**
 * Records where the running program's stack is. Pulumi tells a program the stack's full name, but not its backend.
 * @param stack the full name
 */
export async function recordOwnPlace(name: string, stack: string): Promise<void> {
  const { PULUMI_BACKEND_URL: given = "" } = process.env;
  const url = given === "" ? await usersBackend(projectAround()) : given;
  const launcher = process.env.MESOS_MATRIX_PULUMI_ROOT === undefined ? {} : { usesLauncher: true };
  recordProgramPlace(name, { ...ownPlace(process.cwd(), stack, url, given !== ""), ...launcher });
}

/** @param isGiven whether the backend is in the program's environment, rather than the answer of `pulumi whoami` */
function ownPlace(
  folder: string,
  stack: string,
  url: string | Unknown | undefined,
  isGiven: boolean,
): ProgramPlace {
  // The `pulumi` on PATH may be another one than the user ran, and may choose another backend.
  const isPlausible = typeof url === "string" && (isGiven || isService(url) === namesOrganization(stack));
  return {
    folder,
    stack: stack.replace(/^organization\/[^/]+\//, ""),
    backend: isPlausible ? pointerTo(url) : undefined,
  };
}
