// A backend's URL may hold a password, as PostgreSQL's does. Only Pulumi's environment may get it.

// A password may contain unescaped characters, so it reaches to the last `@`. A port is not the start of one.
const inLogin = /(\b[a-z][a-z0-9+.-]*:\/\/[^\s:/@?]*):(?!\d+[/?&])\S*@/g;
const inQuery = /([?&])\w*(?:password|secret|token)\w*=[^&\s"']*(&?)/gi;

/** Removes the password from every URL in a text. */
export function withoutPassword(text: string): string {
  const shorter = text
    .replaceAll(inLogin, "$1@")
    .replaceAll(inQuery, (_, before: string, after: string) => (after === "" ? "" : before));
  return shorter === text ? text : withoutPassword(shorter);
}
