import { hasUserContainers } from "../../test/user-containers";
import type { Cell } from "../cell";

/** The line of progress that a test's companions share. Creating it begins the phase `test`. */
export class TestStatus {
  readonly #progress: Cell["progress"];
  #startsContainers: boolean;
  #lasting = "";

  constructor({ plan, progress }: Cell) {
    this.#progress = progress;
    this.#startsContainers = hasUserContainers(plan);
    this.show("");
  }

  readonly show = (text: string): void => {
    this.#lasting = text;
    this.showUntilStarted(text);
  };

  /** Shows a text that `containersStarted` takes back. */
  readonly showUntilStarted = (text: string): void => {
    this.#progress("test", text, this.#startsContainers ? { startsContainers: true } : {});
  };

  containersStarted(): void {
    this.#startsContainers = false;
    this.show(this.#lasting);
  }
}
