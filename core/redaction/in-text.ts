// Finds the values to hide in plain text.
import type { Span } from "./matcher";
import { isDistinctive, secretWord } from "./values";

export interface Found extends Span {
  /** Set if the value is percent-encoded. */
  readonly inUrl?: true;
  /** The name of the variable or label. */
  readonly name?: string | undefined;
  /** The name of the query parameter. */
  readonly parameter?: string;
  /** Set if its place says that it is a password or a token, whatever it looks like. */
  readonly isPassword?: true;
  /** Set for the user of a URL without a password. That may be a token, but also an ordinary name, as in Spark's addresses. */
  readonly isLoneUser?: true;
}

/** A password may contain `/` and `@`. Digits after the colon are a port, and `@sha256:` belongs to an image. */
const login =
  /(?<=:\/\/)([^\s/:@"[\]]{0,512})(?::(?!\d{1,5}(?:[/,?]|'[,:\]}]))([^\s@"]{0,512}(?:@[^\s@/"]{0,512}){0,8}))?@(?!sha256:)/dg;
const query = /\/[^\s?"'<>/]*\?([^\s"'<>\\]+)/dg;
/** If the whole text is one URL, nothing but its end ends the query. */
const wholeUrl = /^(?:[\w+.-]+:\/)?\/[^\s?]*\?(\S+)$/dg;
/** A variable or a label as Mesos' JSON has it. */
const pair =
  /"(?:name|key)": ?"([^"\\]{1,256})", ?(?:"type": ?"VALUE", ?)?"value": ?"([^"\\\n]*(?:\\.[^"\\\n]*)*)/dg;

/** Finds what any text gives away by its syntax: a URL's user, password and query values, and variables in JSON. */
export function bySyntax(text: string): Found[] {
  const found: Found[] = [];
  if (text.includes("@") && text.includes("://"))
    for (const match of text.matchAll(login)) {
      // An ssh login is how our own messages name a host, and cannot be a token.
      if (match[2] === undefined && text.endsWith("ssh://", match.index)) continue;
      const lone = match[2] === undefined && { isLoneUser: true as const };
      for (const span of group(match, 1)) found.push({ ...span, inUrl: true, ...lone });
      for (const span of group(match, 2)) found.push({ ...span, inUrl: true, isPassword: true });
    }
  if (text.includes("?")) {
    const whole = [...text.matchAll(wholeUrl)];
    for (const match of whole.length > 0 ? whole : text.matchAll(query)) {
      const all = match[1] ?? "";
      let end = all.length;
      while (whole.length === 0 && isPunctuation(all, end)) end--;
      for (const { start } of group(match, 1))
        for (const value of queryValues(all.slice(0, end), start)) found.push(value);
    }
  }
  if (text.includes('"value"'))
    for (const match of text.matchAll(pair))
      for (const span of group(match, 2)) found.push({ ...span, name: match[1] });
  return found;
}

/** Finds a URL's password in a text that was cut short before the `@`. */
export function cutLogins(text: string): Found[] {
  return [...text.matchAll(/:\/\/[^\s/:@]{0,512}:(?!\d*…)([^\s/@…]{1,512})…/dg)].flatMap((match) =>
    group(match, 1),
  );
}
export const secretFlag = new RegExp(String.raw`^-[\w.-]{0,64}${secretWord}$`, "i");

/** Alternatives of at least four characters, and shorter ones. Base64's padding in JSON does not count. */
export const hints = {
  long: /secret|pass|token|credential|auth|cookie|signature|near: /.source,
  short: /pwd|key|:\/\/|\?|=(?!=?"[,}])/.source,
};

/** Matches all text in which the functions here could find something. */
export const maySuggestValue = new RegExp(`${hints.long}|${hints.short}`, "i");

const shellValue = String.raw`(?:\\?"([^"\\]*(?:\\[^"][^"\\]*)*)|'([^']*)|((?:[^\s&;"']+|[&;](?![&;\s]|$|[\w.-]+=))+))`;
const introductions = [
  `${secretWord}=`,
  String.raw`(?<![\w-])-[\w.-]{0,64}${secretWord} +(?!-|(?:is|was|must|flag|option) )`,
  "authorization: *(?:basic|bearer|token) +",
  String.raw`(?:${secretWord}|["']auth)["']\s*:\s*(?=["'])`,
];
const introduced = new RegExp(`(?:${introductions.join("|")})${shellValue}`, "dgi");
const assignment = new RegExp(String.raw`(?<![\w?-])([A-Z][A-Z\d_]{0,127})=(?!["']?\$)${shellValue}`, "dg");

/** Finds the likely secrets in a command: the distinctive values of its variables, and what follows a telling word. */
export function inCommand(text: string): Found[] {
  if (!maySuggestValue.test(text) || !/[= :]/.test(text)) return [];
  const valueOf = (match: RegExpExecArray, first: number): Span[] =>
    [0, 1, 2].flatMap((n) => group(match, first + n));
  return [
    ...[...text.matchAll(assignment)].flatMap((match) =>
      valueOf(match, 2)
        .filter(({ start, end }) => isDistinctive(text.slice(start, end)))
        .map((span) => ({ ...span, name: match[1] })),
    ),
    ...[...text.matchAll(introduced)].flatMap((match) =>
      valueOf(match, 1).map((span) => ({
        ...span,
        name: nameBefore(text, span.start),
        isPassword: true as const,
      })),
    ),
  ];
}

/** Mesos' error for invalid JSON quotes the input from an arbitrary point on (picojson.h), maybe within a secret. */
export function quotedInput(text: string): Span[] {
  if (!text.includes(" near: ")) return [];
  return [...text.matchAll(/syntax error at line \d+ near: (.+)/dg)].flatMap((match) => group(match, 1));
}

/** Whether the character before `end` belongs to the text around a URL. A bracket does, unless the query opened it. */
function isPunctuation(query: string, end: number): boolean {
  const last = query[end - 1] ?? "";
  return /[).,;:]/.test(last) || (last === "]" && !query.includes("["));
}

function nameBefore(text: string, at: number): string | undefined {
  return /(\w+)=["']?$/.exec(text.slice(Math.max(0, at - 130), at))?.[1];
}

function queryValues(text: string, offset: number): Found[] {
  return [...text.matchAll(/[^&#]+/g)].flatMap(({ 0: parameter, index }): Found[] => {
    // A parameter without a name may be a token, and that may end with the padding of base64.
    const from = /^[^=]*=+$/.test(parameter) ? 0 : parameter.indexOf("=") + 1;
    if (from === 0 && (parameter.length < 16 || !isDistinctive(parameter))) return [];
    const start = offset + index + from;
    const end = offset + index + parameter.length;
    return [{ start, end, inUrl: true, parameter: from === 0 ? "?" : parameter.slice(0, from - 1) }];
  });
}

function group(match: RegExpExecArray, n: number): Span[] {
  const [start = 0, end = 0] = match.indices?.[n] ?? [];
  return start === end ? [] : [{ start, end }];
}
