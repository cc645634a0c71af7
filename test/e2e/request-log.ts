// Logs 200 MB of requests, each with its own id after the given prefix, and now and then the variable PASSWORD.
import { randomUUID } from "node:crypto";
import { pipeline } from "node:stream/promises";

function* blocks(prefix: string): Generator<string> {
  const line = (): string => `10:00:00.000 DEBUG scheduler.http: GET ${prefix}${randomUUID()} 200 3ms\n`;
  for (let bytes = 0; bytes < 200e6;) {
    const block = `${Array.from({ length: 1000 }, line).join("")}logged in with ${process.env.PASSWORD}\n`;
    bytes += block.length;
    yield block;
  }
}

void pipeline(blocks(process.argv[2] ?? ""), process.stdout);
