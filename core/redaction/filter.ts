import { tlsVariables } from "../model/tls-settings";
import { Allowance } from "./allowance";
import { readingsOf } from "./escapes";
import { bySyntax, cutLogins, type Found, inCommand, maySuggestValue, quotedInput } from "./in-text";
import { Matcher, type Occurrence, type Span } from "./matcher";
import { declaredPartsOf, formsOf, isDistinctive, mayBeOurWords, partsOf, shortest } from "./values";

const plainMark = "[secret]";
const marks = /\[secret(?::[\da-f]{8})?\]/g;
const wholeMark = new RegExp(`^${marks.source}$`);

/** The values that `tls: true` sets, and each cipher. Mesos prints these in its logs, and they are no secret. */
const ownSettings = new Set(Object.values(tlsVariables).flatMap((value) => [value, ...value.split(":")]));

/** A value in a message or a setting is always remembered up to this length. Longer ones share a budget. */
const longValue = 256;
const longestValue = 64 * 1024;
const budget = 4 * 1024 * 1024;

export interface FilterOptions {
  /** Returns eight hexadecimal digits for a value. Without it, every value becomes a plain `[secret]`. */
  readonly digest?: ((value: string) => string) | undefined;
  /** The names of the variables and labels whose values are not hidden. */
  readonly show?: readonly string[] | undefined;
}

/** The values that a filter has learned, as they are sent to another process's filter. */
export interface Learned {
  readonly declared: string[];
  readonly hidden: string[];
  /** The hidden values that turned out to be names, or parts of ids. */
  readonly released: string[];
}

interface Entry {
  readonly value: string;
  state: "declared" | "hidden" | "released";
  mark?: string;
}

interface Hit extends Span {
  readonly isDeclared: boolean;
  readonly mark: string;
}

/** The filter for everything that we write for others. It remembers what it hides, and hides it in later text too. */
export class SecretFilter {
  readonly #options: FilterOptions;
  readonly #matcher = new Matcher<Entry>();
  readonly #marks = new Map<string, string>();
  readonly #names = new Set<string>();
  readonly #allowance = new Allowance();
  #published = "";
  #spent = 0;
  #learned: Learned = { declared: [], hidden: [], released: [] };
  /** The declared secrets and their parts. */
  readonly declared: string[] = [];
  /** How many values it has been given to search for. */
  size = 0;

  constructor(options: FilterOptions = {}) {
    this.#options = options;
  }

  /** Whether a variable stays readable: the user named it, or it has the value that `tls: true` gives it. */
  shows(name: unknown, value?: unknown): boolean {
    if (typeof name !== "string") return false;
    return (
      this.#options.show?.includes(name) === true || (value !== undefined && tlsVariables[name] === value)
    );
  }

  /** Adds secrets that the user declared. They are hidden everywhere, however common they are. */
  declare(secrets: readonly string[]): this {
    for (const secret of secrets) {
      if (this.declared.includes(secret)) continue;
      const passwords = foundIn(secret).flatMap((one) => (one.isPassword ? valueAt(secret, one) : []));
      for (const value of declaredPartsOf(secret, passwords)) this.#add({ value, state: "declared" });
      this.#learnParts(secret, false, foundIn(secret));
    }
    return this;
  }

  /** Returns the mark for a value, and remembers the value. */
  hide(value: string, isData = false): string {
    let mark = this.#marks.get(value);
    if (mark !== undefined) return mark;
    this.learn(value, isData);
    mark = this.mark(value);
    if (value.length <= longValue) this.#marks.set(value, mark);
    return mark;
  }

  /** Returns the mark for a value, without remembering the value. */
  mark(value: string): string {
    if (value === "" || isMark(value)) return value;
    const { digest } = this.#options;
    return digest === undefined ? plainMark : `[secret:${digest(value)}]`;
  }

  /** Searches later text for a value and for its parts, as far as they are distinctive. */
  learn(value: string, isData = false): void {
    if (value.length > longestValue || !this.#isNew(value)) return;
    if (value.length > longValue && (this.#spent += value.length) > budget) return;
    this.#add({ value, state: "hidden" });
    this.#learnParts(value, isData);
  }

  /** Notes names that we print ourselves. No part of them is searched for. */
  publish(names: readonly string[]): void {
    for (const name of names) if (!this.#published.includes(name)) this.#published += `${name}\n`;
    for (const name of names) this.noteId(name);
  }

  /** Notes an id, which Mesos prints everywhere. A value that is part of it is no longer searched for. */
  noteId(id: string): void {
    this.#names.add(id);
    // A label may follow later. Ids are often a name, a dot and a number.
    if (id.includes(".")) for (const part of id.split(".")) if (part.length >= 8) this.#names.add(part);
    for (const { start, end, item } of this.#matcher.find(id))
      if (item.value === id.slice(start, end)) this.#release(item);
  }

  /** Notes a name. It may be made from a command, so only a value that equals it is no longer searched for. */
  noteName(name: string): void {
    if (this.#matcher.get(name)?.value === name) this.noteId(name);
    else this.#names.add(name);
  }

  /** Whether a text has a known value in it. */
  finds(text: string): boolean {
    return this.#find(text).some(({ item }) => item.state !== "released");
  }

  /** Hides only the known values. */
  known(text: string): string {
    return replaced(text, this.#hits(text, []));
  }

  /** Hides only the declared secrets. */
  onlyDeclared(text: string): string {
    return replaced(text, this.declaredIn(text));
  }

  /** Finds the declared secrets, in all their forms. */
  declaredIn(text: string): Hit[] {
    return this.#find(text).flatMap((one) => (one.item.state === "declared" ? this.#hit(one) : []));
  }

  /** Hides the known values, and those that the text's syntax gives away. */
  text(text: string): string {
    return replaced(text, this.#hits(text, bySyntax(text)));
  }

  /** Like `text`, for a part of a message or a setting. Its values are remembered however many the logs have had. */
  field(text: string): string {
    return replaced(text, this.#hits(text, bySyntax(text), "field"));
  }

  /**
   * Like `text`, for a quotation that we may have shortened: the beginning of a value before an ellipsis is hidden too.
   * @param names the names of test cases, in which only declared secrets are hidden
   */
  quote(text: string, names: readonly string[] = []): string {
    return replaced(text, this.#hitsInQuote(text, names));
  }

  /**
   * Like `quote`, for a sentence of ours. It leaves a value that could be our own words, so whatever the sentence quotes
   * must have been filtered before it was worded.
   */
  sentence(text: string, names: readonly string[] = []): string {
    return replaced(
      text,
      this.#hitsInQuote(text, names).filter((hit) => !readsAsOurs(text, hit)),
    );
  }

  /** For an error that is already worded. Such messages quote others after a colon, or on lines that begin with `|`. */
  error(text: string): string {
    return this.sentence(text.replace(/(?<=: |\| ).+/g, (quoted) => this.quote(quoted)));
  }

  /** CI systems follow a test case by its name, so only declared secrets are hidden, with the same mark in every run. */
  caseName(name: string): string {
    const hits = [...this.#hits(name, []), ...this.#cutShort(name)].filter(({ isDeclared }) => isDeclared);
    return replaced(
      name,
      hits.map((hit) => ({ ...hit, mark: plainMark })),
    );
  }

  /** Like `text`, but also hides what looks like a secret in a command. */
  command(text: string): string {
    if (!maySuggestValue.test(text) && !text.includes('"value"')) return this.known(text);
    return replaced(text, this.#hits(text, foundIn(text), "command"));
  }

  /** Returns what is new since the last call, if anything. */
  takeLearned(): Learned | undefined {
    const learned = this.#learned;
    if (learned.declared.length + learned.hidden.length + learned.released.length === 0) return undefined;
    this.#learned = { declared: [], hidden: [], released: [] };
    return learned;
  }

  adopt({ declared, hidden, released }: Learned): void {
    for (const value of declared) this.#add({ value, state: "declared" });
    for (const value of hidden) if (this.#isNew(value)) this.#add({ value, state: "hidden" });
    for (const value of released) this.noteName(value);
  }

  /** Like `hide`, for a value in a text of any length. Beyond the allowance, it is hidden only in this place. */
  #redactPassing(value: string, found: Found): string {
    if (value.length <= longestValue && this.#allowance.covers(found) && this.#isNew(value)) {
      // In V8, a substring keeps the whole text alive.
      const copy = structuredClone(value);
      const before = this.size;
      this.#add({ value: copy, state: "hidden" });
      this.#learnParts(copy, false);
      this.#allowance.spend(found, this.size - before);
    }
    return this.#marks.get(value) ?? this.mark(value);
  }

  #learnParts(value: string, isData: boolean, found?: readonly Found[]): void {
    if (/^[\w./+-]*$/.test(value)) return;
    const inside = found ?? foundIn(value).filter(({ isLoneUser }) => isLoneUser !== true);
    for (const part of [...inside.map((one) => valueAt(value, one)), ...partsOf(value, isData)])
      if (this.#isNew(part)) this.#add({ value: part, state: "hidden" });
  }

  #isNew(value: string): boolean {
    return (
      value.length >= shortest &&
      this.#matcher.get(value) === undefined &&
      !this.#names.has(value) &&
      !ownSettings.has(value) &&
      !value.includes("[secret") &&
      isDistinctive(value) &&
      !this.#published.includes(value)
    );
  }

  #add(entry: Entry): void {
    const { value, state } = entry;
    const isDeclared = state === "declared";
    if (isDeclared && this.declared.includes(value)) return;
    const whole = isDeclared ? [Buffer.from(value).toString("base64").replace(/=+$/, "")] : [];
    for (const form of [...formsOf(value), ...whole])
      if (isDeclared || this.declared.length === 0 || this.#matcher.get(form)?.state !== "declared")
        this.#matcher.set(form, entry);
    if (isDeclared) this.declared.push(value);
    this.#learned[state].push(value);
    this.size++;
  }

  #release(entry: Entry): void {
    if (entry.state !== "hidden") return;
    entry.state = "released";
    this.#learned.released.push(entry.value);
  }

  /** Finds the known values, however they are escaped. */
  #find(text: string): Occurrence<Entry>[] {
    const found = this.#matcher.find(text);
    if (this.size === 0) return found;
    for (const reading of readingsOf(text))
      for (const one of this.#matcher.find(reading.text)) found.push({ ...one, ...reading.source(one) });
    return found;
  }

  #hits(text: string, found: readonly Found[], source: "log" | "field" | "command" = "log"): Hit[] {
    const hits: Hit[] = [];
    for (const one of found) {
      const value = valueAt(text, one);
      // A log passes the filter several times, and a mark needs no further work.
      if (isMark(value) || this.shows(one.name, value)) continue;
      const remember = (): string => (source === "log" ? this.#redactPassing(value, one) : this.hide(value));
      const mark = one.isLoneUser === true ? this.mark(value) : remember();
      hits.push({ start: one.start, end: one.end, isDeclared: false, mark });
    }
    for (const one of this.#find(text)) if (one.item.state !== "released") hits.push(this.#hit(one));
    if (source === "command" || this.declared.length > 0)
      for (const span of quotedInput(text)) hits.push({ ...span, isDeclared: false, mark: plainMark });
    return hits;
  }

  #hitsInQuote(text: string, names: readonly string[]): Hit[] {
    const hits = [...this.#hits(text, [...bySyntax(text), ...cutLogins(text)]), ...this.#cutShort(text)];
    return hits.filter((hit) => hit.isDeclared || !names.some((name) => isWithin(name, text, hit)));
  }

  #cutShort(text: string): Hit[] {
    return [...text.matchAll(/…/g)]
      .flatMap(({ index }) => this.#matcher.findCutAt(text, index))
      .filter(
        ({ start, end, item }) =>
          item.state === "declared" || (item.state === "hidden" && end - start >= shortest),
      )
      .map((one) => this.#hit(one));
  }

  #hit({ start, end, item }: Occurrence<Entry>): Hit {
    item.mark ??= this.mark(item.value);
    return { start, end, isDeclared: item.state === "declared", mark: item.mark };
  }
}

export function isMark(text: string): boolean {
  return text.startsWith("[") && wholeMark.test(text);
}

function replaced(text: string, hits: Pick<Hit, "start" | "end" | "mark">[]): string {
  if (hits.length === 0) return text;
  // A text may pass the filter twice, and a declared secret may be part of a mark.
  for (const { 0: mark, index } of text.matchAll(marks))
    hits.push({ start: index, end: index + mark.length, mark });
  let clean = "";
  let at = 0;
  let last = "";
  for (const { start, end, mark } of hits.sort((a, b) => a.start - b.start || b.end - a.end)) {
    if (end <= at) continue;
    // A value such as `abababab` overlaps itself, and then needs only one mark.
    if (start >= at || mark !== last) clean += text.slice(at, Math.max(at, start)) + mark;
    at = end;
    last = mark;
  }
  return clean + text.slice(at);
}

/** Whether a stretch of a sentence is ordinary words, and not a part of an id or a path, or in quotation marks. */
function readsAsOurs(text: string, { start, end }: Span): boolean {
  return (
    mayBeOurWords(text.slice(start, end)) &&
    /(?:^|\s)\(?[a-z.-]*$/i.test(text.slice(Math.max(0, start - 64), start)) &&
    /^[a-z.-]*(?:'s)?[,:;)]*(?:\s|$)/i.test(text.slice(end, end + 64))
  );
}

/** Whether a stretch of a text lies within an occurrence of a phrase. */
function isWithin(phrase: string, text: string, { start, end }: Span): boolean {
  if (phrase.length < end - start) return false;
  return text.slice(Math.max(0, end - phrase.length), start + phrase.length).includes(phrase);
}

function foundIn(command: string): Found[] {
  return [...bySyntax(command), ...inCommand(command)];
}

/** Decodes a value, so that it gets the same mark as elsewhere. */
function valueAt(text: string, { start, end, inUrl }: Found): string {
  const value = text.slice(start, end);
  try {
    if (inUrl === true) return decodeURIComponent(value);
    return value.includes("\\") ? (JSON.parse(`"${value}"`) as string) : value;
  } catch {
    return value;
  }
}
