/** Leaves out the fields that say nothing, so that a container without them has the spec and plan that it always had. */
export function nonEmpty<T extends object>(fields: T): { [Key in keyof T]?: NonNullable<T[Key]> } {
  const says = ([, value]: [string, unknown]): boolean =>
    typeof value === "object" && value !== null ? Object.keys(value).length > 0 : value !== undefined;
  return Object.fromEntries(Object.entries(fields).filter(says)) as {
    [Key in keyof T]?: NonNullable<T[Key]>;
  };
}
