// A command for survive-kill.test.ts. With the input `wait`, it runs a program until it is cancelled.
import { text } from "node:stream/consumers";
import { startProgram } from "../../../core/system/program";
import { survivingKill } from "../../../core/system/survive-kill";

async function main(): Promise<void> {
  const input = await text(process.stdin);
  process.exitCode = await survivingKill(input, async (signal) => {
    if (input !== "wait") return Number(input);
    const { child, ended } = startProgram("sleep", ["600"]);
    process.stdout.write("started\n");
    await ended;
    process.stdout.write(`program: ${child.signalCode ?? ""}, cancelled: ${signal.aborted}\n`);
    signal.throwIfAborted();
    return 1;
  });
}

void main();
