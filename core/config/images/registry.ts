import { z } from "zod";
import { isRepository } from "../../validation/docker-names";
import { type Finding, type Rule, show } from "../../validation/fault";
import { secretSourceSchema } from "../../validation/field-schemas";
import { customIssue, field, optional, required, withRule } from "../../validation/hints";
import { processTextRule } from "../../validation/field-rules";
import type { RegistrySpec } from "../../model/spec/spec";
import { secretSource } from "../flags/spec-values";
import { printable } from "../../base/text";

/**
 * Checks a registry address: `host:port` with an optional repository prefix, such as
 * `registry.example.com:5000/mirror`.
 */
const registryRule: Rule<string> = (address) => {
  const [host = ""] = address.split("/");
  const hosted = /[.:]/.test(host) || host === "localhost";
  if (hosted && isRepository(`${address}/any`)) return undefined;
  const bare = address.replace(/^[a-z]+:\/\//, "").replace(/\/+$/, "");
  const better = bare !== address && registryRule(bare) === undefined;
  return {
    message: better
      ? `${show(address)} is a URL, but a registry address has no scheme`
      : `${show(address)} is not a registry address (localhost or a host with a dot or a port, then an optional path)`,
    remedy: `write ${better ? printable(bare) : "it like registry.example.com:5000 or registry.example.com/mirror"}`,
  };
};

const address = field(withRule(z.string(), registryRule), {
  wanted: "the address of a registry, with a path if images are stored under one",
  example: "registry.example.com:5000",
});

const login = z
  .strictObject({
    address: required(address, { about: "`host:port`, optionally with a path." }),
    username: optional(withRule(z.string(), usernameRule), {
      about: "The login name.",
      otherwise: "no login",
      wanted: "the user name for the login",
      example: "robot",
    }),
    password: optional(z.union([withRule(z.string(), clearTextRule), secretSourceSchema]), {
      about: "The user's password, as a secret. Required with `username`.",
      see: "configuration.md#secrets",
      type: "SecretSource",
      wanted: "a reference to a secret, since a password must not be in this file",
      example: "{ secret: { env: REGISTRY_PASSWORD } }",
    }),
  })
  .superRefine((value, context) => {
    if ((value.username === undefined) === (value.password === undefined)) return;
    const finding =
      value.username === undefined
        ? { message: "the login has no username", remedy: "add username:" }
        : { message: "the login has no password", remedy: "add password: { secret: { env: NAME } }" };
    context.addIssue(customIssue(finding));
  });

/** A registry to pull from instead of Docker Hub. */
export const registrySchema = field(z.union([address, login]), {
  wanted: "the address of a registry, or its address and a login",
  example: "registry.example.com:5000",
});

/** Builds the registry spec. `password` is the decrypted secret, if it is only known at run time. */
export function buildRegistry(
  input: z.output<typeof registrySchema> | undefined,
  password: string | undefined,
): RegistrySpec | undefined {
  if (input === undefined) return undefined;
  if (typeof input === "string") return { address: input, login: undefined };
  const { address: at, username, password: sealed } = input;
  if (username === undefined || typeof sealed !== "object") return { address: at, login: undefined };
  const secret = password === undefined ? secretSource(sealed.secret) : { secret: { value: password } };
  return { address: at, login: { username, password: secret } };
}

/** Checks a user name. It must not contain a colon, which is the separator in Basic authentication (RFC 7617). */
function usernameRule(name: string): ReturnType<Rule<string>> {
  if (name !== "" && !name.includes(":")) return processTextRule(name);
  return { message: `${show(name)} is not a valid login name`, remedy: "write a name without a colon" };
}

/** Builds the error for a registry password that is written in clear text. The message must not quote the password. */
function clearTextRule(): Finding {
  return {
    message: "the password is in clear text, visible to anyone who can read this file",
    remedy:
      "write password: { secret: { env: NAME } } or { secret: { file: PATH } }, and change the password",
  };
}
