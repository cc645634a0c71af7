import { Reader } from "protobufjs/minimal";
import type { Json, JsonFields } from "../../exchange/message";

export interface Field {
  readonly name: string;
  /** A value of `FieldDescriptorProto.Type`. */
  readonly type: number;
  /** The full name of the field's message or enum. */
  readonly of: string;
  readonly repeated: boolean;
}

/** Messages and enums by full name, and their members by number. */
export interface Definitions {
  readonly messages: Readonly<Record<string, Readonly<Record<number, Field>>>>;
  readonly enums: Readonly<Record<string, Readonly<Record<number, string>>>>;
  /** The messages that are entries of a map. */
  readonly maps: readonly string[];
}

const messageType = 11;
const enumType = 14;
const delimited = 2;
const long = (value: unknown): number => Number(String(value));
// JSON has no infinity, which Mesos uses for unlimited resources and writes as text.
const finite = (value: number): Json => (Number.isFinite(value) ? value : String(value));

/** The wire type and the reader of each scalar type. */
const scalars: Readonly<Record<number, readonly [number, (reader: Reader) => Json]>> = {
  1: [1, (reader) => finite(reader.double())],
  2: [5, (reader) => finite(reader.float())],
  3: [0, (reader) => long(reader.int64())],
  4: [0, (reader) => long(reader.uint64())],
  5: [0, (reader) => reader.int32()],
  6: [1, (reader) => long(reader.fixed64())],
  7: [5, (reader) => reader.fixed32()],
  8: [0, (reader) => reader.bool()],
  9: [2, (reader) => reader.string()],
  12: [2, (reader) => Buffer.from(reader.bytes()).toString("base64")],
  13: [0, (reader) => reader.uint32()],
  14: [0, (reader) => reader.int32()],
  15: [5, (reader) => reader.sfixed32()],
  16: [1, (reader) => long(reader.sfixed64())],
  17: [0, (reader) => reader.sint32()],
  18: [0, (reader) => long(reader.sint64())],
};

/**
 * Decodes a message to the JSON that Mesos would write for it. Unlike protobufjs' own decoders, this keeps unknown
 * fields and accepts missing ones, either of which may be why a test failed.
 * @throws Error if the bytes are not protobuf
 */
export function decodeProtobuf(definitions: Definitions, name: string, bytes: Uint8Array): JsonFields {
  const fields = definitions.messages[name] ?? {};
  const message: Record<string, Json> = {};
  const reader = Reader.create(bytes);
  const read = (field: Field, from: Reader): Json => {
    const value = scalars[field.type]?.[1](from) ?? decodeProtobuf(definitions, field.of, from.bytes());
    return field.type === enumType ? (definitions.enums[field.of]?.[value as number] ?? value) : value;
  };
  const store = (field: Field, value: Json): void => {
    if (!field.repeated) message[field.name] = value;
    else if (field.type === messageType && definitions.maps.includes(field.of)) {
      const entry = value as { readonly key?: string; readonly value?: Json };
      ((message[field.name] ??= {}) as Record<string, Json>)[entry.key ?? ""] = entry.value ?? null;
    } else ((message[field.name] ??= []) as Json[]).push(value);
  };
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const number = tag >>> 3;
    const wire = tag & 7;
    if (number === 0) throw new Error("a field has the number 0");
    const field = fields[number];
    if (field !== undefined && wire === (scalars[field.type]?.[0] ?? delimited))
      store(field, read(field, reader));
    else if (field?.repeated === true && wire === delimited) {
      const packed = Reader.create(reader.bytes());
      while (packed.pos < packed.len) store(field, read(field, packed));
    } else message[`#${number}`] = unknownValue(reader, wire);
  }
  return message;
}

/** Only numbers are shown, because anything longer could hold a secret. */
function unknownValue(reader: Reader, wire: number): Json {
  if (wire === 0) return long(reader.int64());
  if (wire === delimited) return `[${reader.bytes().length} bytes]`;
  const start = reader.pos;
  return `[${reader.skipType(wire).pos - start} bytes]`;
}
