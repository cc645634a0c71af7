// The mistakes that any key or option can have, and their wording. A rule about one subject words its own.
import { parse, stringify } from "yaml";
import { nearest } from "../base/nearest";
import { oneOf, printable } from "../base/text";
import { type Finding, type Rule, show } from "./fault";

/** A key or value that is not among the known ones. */
interface UnknownName {
  readonly kind: "unknown-key" | "unknown-value";
  readonly given: string;
  /** Completes the sentence "... is not", such as `a disk type`. */
  readonly expected: string;
  readonly known: readonly string[];
  /** The other places where a key of this name exists. */
  readonly places?: readonly string[];
}

/** A value that is left out, or that does not have the form which its key takes. */
interface WrongForm {
  readonly kind: "missing" | "wrong-type";
  /** The value's name in the message, such as `count` or `agents[1]`. */
  readonly label: string;
  readonly given: unknown;
  /** A scalar as the user typed it: `1.10`, not 1.1. */
  readonly typed?: string | undefined;
  /** Completes the sentence "... must be", such as `a whole number`. */
  readonly expected: string;
  /** A valid value, in YAML. */
  readonly example?: string | undefined;
}

export type Mistake = UnknownName | WrongForm;

/** A longer list would hide the message. */
const MOST_LISTED = 30;

/** Words a mistake. */
export function render(mistake: Mistake): Finding {
  const { kind, expected } = mistake;
  if ("known" in mistake)
    return { kind, expected, message: `${show(mistake.given)} is not ${expected}`, remedy: choices(mistake) };
  const message = `${described(mistake)}, but ${kind === "missing" ? "it" : mistake.label} must be ${expected}`;
  if (mistake.example === undefined)
    return { kind, expected, message, remedy: kind === "missing" ? "add it" : "correct it" };
  const example = inlineValue(parse(mistake.example));
  return {
    kind,
    expected,
    example,
    message,
    remedy: `${kind === "missing" ? "add" : "write"} it like ${example}`,
  };
}

/** Builds the rule for a value that must be one of the `known` ones. */
export function oneOfRule(known: readonly string[], expected: string): Rule<string> {
  return (given) =>
    known.includes(given) ? undefined : render({ kind: "unknown-value", given, expected, known });
}

/** Formats a value on one line, so that it can be copied into a YAML file as well as into a program. */
export function inlineValue(value: unknown): string {
  const text = stringify(value, {
    collectionStyle: "flow",
    defaultKeyType: "PLAIN",
    defaultStringType: "QUOTE_DOUBLE",
    doubleQuotedAsJSON: true,
    flowCollectionPadding: false,
    lineWidth: 0,
  });
  return printable(text.trimEnd());
}

/** Offers the nearest name, else the places where the key exists, else the list. */
function choices({ kind, given, known, places = [] }: UnknownName): string {
  const near = nearest(given, known);
  if (near !== undefined) return `did you mean ${printable(near)}?`;
  if (places.length > 0) return `it belongs ${oneOf(places)}`;
  if (known.length === 0) return "remove it";
  const list = printable(
    known.length > MOST_LISTED
      ? `one of the ${known.length} known names, such as ${oneOf(known.slice(0, 6))}`
      : oneOf(known),
  );
  return kind === "unknown-key" ? `remove it, or write ${list}` : `write ${list}`;
}

function described({ label, given, typed }: WrongForm): string {
  if (given === undefined) return `${label} is missing`;
  if (typeof given === "function" || given instanceof Promise)
    return `a ${typeof given === "function" ? "function" : "promise"} was given`;
  if (typeof given === "object") return `${show(given)} was given`;
  if (typeof given === "string") return `${show(given)} is text`;
  const read = show(given);
  if (typed === undefined || typed === read) return `${read} is a ${typeof given}`;
  return `${printable(typed.slice(0, 60))} is a ${typeof given}, which YAML reads as ${read}`;
}
