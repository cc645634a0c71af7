import { globSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { tools } from "../tools";

/** A schema or parameter of a discovery document: https://developers.google.com/discovery/v1/reference/apis */
interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly pattern?: string;
  readonly enum?: readonly string[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
}

interface Method {
  readonly id: string;
  readonly httpMethod: string;
  readonly flatPath: string;
  readonly parameters?: Readonly<Record<string, Schema>>;
  readonly request?: Schema;
  readonly response?: Schema;
}

interface Collection {
  readonly methods?: Readonly<Record<string, Method>>;
  readonly resources?: Readonly<Record<string, Collection>>;
}

interface Document extends Collection {
  readonly servicePath: string;
  readonly parameters: Readonly<Record<string, Schema>>;
  readonly schemas: Readonly<Record<string, Schema>>;
}

/** The discovery document of one Google API, loaded from Google's Python client. */
export class Discovery {
  readonly #document: Document;
  readonly #routes: readonly { readonly method: Method; readonly pattern: RegExp }[];

  constructor(name: string) {
    const folder = path.join(tools.python, "lib/*/site-packages/googleapiclient/discovery_cache/documents");
    const [file = ""] = globSync(`${folder}/${name}.v1.json`);
    this.#document = JSON.parse(readFileSync(file, "utf8")) as Document;
    this.#routes = methodsOf(this.#document).map((method) => ({
      method,
      pattern: new RegExp(
        `^/${this.#document.servicePath}${method.flatPath.replaceAll(/\{(\w+)\}/g, "(?<$1>[^/:]+)")}$`,
      ),
    }));
  }

  /** Finds the API method for a request, and lists the request's violations of the discovery document. */
  match(verb: string, url: URL, body: unknown): { method: Method; problems: string[] } | undefined {
    const route = this.#routes.find(
      (one) => one.method.httpMethod === verb && one.pattern.test(url.pathname),
    );
    if (route === undefined) return undefined;
    const { method, pattern } = route;
    const known = { ...this.#document.parameters, ...method.parameters };
    const inPath = Object.entries(pattern.exec(url.pathname)?.groups ?? {});
    const problems = [
      ...[...url.searchParams.keys()]
        .filter((key) => !(key in known))
        .map((key) => `unknown parameter ${key}`),
      ...inPath.flatMap(([key, value]) => this.problems(value, known[key], key)),
      ...this.problems(body, method.request, "body"),
    ];
    return { method, problems };
  }

  /**
   * Validates a value against a schema. Reports unknown fields, wrong types, and enum or pattern violations.
   */
  problems(value: unknown, given: Schema | undefined, at: string): string[] {
    const schema = given?.$ref === undefined ? given : this.#document.schemas[given.$ref];
    if (schema === undefined || schema.type === "any" || value === null || value === undefined) return [];
    const wrong = [`${at} is ${JSON.stringify(value).slice(0, 80)}`];
    if (schema.type === "array")
      return Array.isArray(value)
        ? value.flatMap((item, i) => this.problems(item, schema.items, `${at}[${i}]`))
        : wrong;
    if (schema.type === "object") {
      if (typeof value !== "object" || Array.isArray(value)) return wrong;
      return Object.entries(value).flatMap(([key, part]) => {
        const field = schema.properties?.[key] ?? schema.additionalProperties;
        return field === undefined
          ? [`unknown field ${at}.${key}`]
          : this.problems(part, field, `${at}.${key}`);
      });
    }
    return fits(value, schema) ? [] : wrong;
  }
}

function fits(value: unknown, { type, format, pattern, enum: values }: Schema): boolean {
  // Google's APIs accept a 64-bit integer as either a JSON number or a string.
  if (format?.endsWith("int64") === true) return /^-?\d+$/.test(JSON.stringify(value).replaceAll('"', ""));
  if (type === "integer") return Number.isInteger(value);
  if (typeof value !== type) return false;
  if (typeof value !== "string") return true;
  // Google's provider sends an empty instanceTerminationAction for every machine that has none.
  if (value === "" && values !== undefined) return true;
  return (
    values?.includes(value) !== false && (pattern === undefined || new RegExp(`^(?:${pattern})$`).test(value))
  );
}

function methodsOf({ methods = {}, resources = {} }: Collection): Method[] {
  return [...Object.values(methods), ...Object.values(resources).flatMap(methodsOf)];
}
