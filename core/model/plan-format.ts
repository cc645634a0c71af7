/** The format of the plans that this release stores. `migrate` converts the earlier ones. */
export const planFormat = 2;
