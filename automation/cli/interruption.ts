import { forThisShell } from "../../core/system/invocation";
import { Interruption } from "../terminal/interruption";
import { warn } from "./messages";

/** Handles a command's Ctrl-C, and reports it through the command's logger. */
export class CommandInterruption extends Interruption {
  constructor() {
    super(warn, forThisShell);
  }
}
