import { FileDescriptorProto } from "protobufjs/ext/descriptor";
import { Reader } from "protobufjs/minimal";
import type { Definitions, Field } from "./protobuf";

/** The files that define what frameworks and Mesos send each other. Old releases lack some of them. */
const roots = [
  "messages/messages.proto",
  "mesos/authentication/authentication.proto",
  "mesos/scheduler/scheduler.proto",
  "mesos/v1/scheduler/scheduler.proto",
  "mesos/v1/master/master.proto",
  "mesos/v1/agent/agent.proto",
];

/** The parts of google/protobuf/descriptor.proto that are read here. */
interface FileDescriptor {
  readonly package: string;
  readonly dependency: readonly string[];
  readonly messageType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
}
interface MessageDescriptor {
  readonly name: string;
  readonly field: readonly { name: string; number: number; label: number; type: number; typeName: string }[];
  readonly nestedType: readonly MessageDescriptor[];
  readonly enumType: readonly EnumDescriptor[];
  readonly options: { readonly mapEntry: boolean } | null;
}
interface EnumDescriptor {
  readonly name: string;
  readonly value: readonly { readonly name: string; readonly number: number }[];
}

/**
 * Reads Mesos' message definitions from its library, in which the protobuf compiler embedded a descriptor of each
 * file. Fields and values get their v1 names: `agent_id` for `slave_id`. Returns undefined if there are none.
 */
export function definitionsIn(library: Buffer): Definitions | undefined {
  const messages: Record<string, Record<number, Field>> = {};
  const enums: Record<string, Record<number, string>> = {};
  const maps: string[] = [];
  const add = (
    scope: string,
    types: readonly MessageDescriptor[],
    values: readonly EnumDescriptor[],
  ): void => {
    for (const { name, value } of values)
      enums[`${scope}.${name}`] = Object.fromEntries(
        value.map((one) => [one.number, one.name.replace("SLAVE", "AGENT")]),
      );
    for (const { name, field, nestedType, enumType, options } of types) {
      const fields = field.map(({ name, number, label, type, typeName }): [number, Field] => [
        number,
        { name: name.replace("slave", "agent"), type, of: typeName.slice(1), repeated: label === 3 },
      ]);
      messages[`${scope}.${name}`] = Object.fromEntries(fields);
      if (options?.mapEntry === true) maps.push(`${scope}.${name}`);
      add(`${scope}.${name}`, nestedType, enumType);
    }
  };
  const files = new Set(roots);
  for (const name of files) {
    const bytes = descriptorOf(name, library);
    if (bytes === undefined) continue;
    const file = FileDescriptorProto.decode(bytes) as unknown as FileDescriptor;
    for (const other of file.dependency) files.add(other);
    add(file.package, file.messageType, file.enumType);
  }
  return "mesos.FrameworkInfo" in messages ? { messages, enums, maps } : undefined;
}

/** A descriptor begins with the file's name as field 1, followed by its package as field 2. Its length is not stored. */
function descriptorOf(name: string, library: Buffer): Buffer | undefined {
  const start = library.indexOf(Buffer.from([0x0a, name.length, ...Buffer.from(name), 0x12]));
  if (start < 0) return undefined;
  const reader = Reader.create(library.subarray(start));
  // Fields 1 to 8 hold everything that is needed, and come in ascending order.
  for (let last = 0; ;) {
    const tag = library[start + reader.pos] ?? 0;
    if (tag < last || tag >> 3 > 8 || (tag & 7) !== 2) return library.subarray(start, start + reader.pos);
    last = reader.uint32();
    reader.skipType(2);
  }
}
