import { Interruption } from "../terminal/interruption";
import { warn } from "./messages";
import { withInvokedName } from "./typed";

/** Handles a command's Ctrl-C, and reports it through the command's logger. */
export class CommandInterruption extends Interruption {
  constructor() {
    super(warn, withInvokedName);
  }
}
