// The steps of a cluster's life. They are drawn before anything runs, so a unit test can see what a seed covers.
import { drawNumbers } from "../draws";

export const lifeSteps = [
  "add",
  "remove",
  "swap",
  "resize",
  "upgrade",
  "undo",
  "kill",
  "reinstall",
  "reboot",
  "readdress",
  "lose-ssh",
  "interrupt",
  "interrupt-and-undo",
] as const;

export type LifeStep = (typeof lifeSteps)[number];

/** The seeds that run unless others are given. */
export const usualSeeds = [10, 11, 12];

export const firstHosts = 3;
export const labSize = 5;

const needsSpare: readonly LifeStep[] = [
  "add",
  "swap",
  "kill",
  "lose-ssh",
  "interrupt",
  "interrupt-and-undo",
];

/** These change the file in a way that the next step can undo. */
const undoable: readonly LifeStep[] = ["add", "remove", "swap", "resize", "kill", "lose-ssh", "interrupt"];

export type Pick = <T>(choices: readonly T[]) => T;

export function picker(seed: number): Pick {
  const draws = drawNumbers(seed, 1000, 1e6);
  return (choices) => choices[draws.pop()! % choices.length]!;
}

/** Draws steps that are possible one after the other, none of them twice. */
export function drawSteps(seed: number, count = 8): LifeStep[] {
  const pick = picker(seed);
  const steps: LifeStep[] = [];
  let hosts = firstHosts;
  let earlierHosts = firstHosts;
  while (steps.length < count) {
    const step = pick(
      lifeSteps
        .filter((one) => !steps.includes(one))
        .filter((one) => hosts < labSize || !needsSpare.includes(one))
        .filter((one) => one !== "remove" || hosts > firstHosts)
        .filter((one) => one !== "undo" || undoable.includes(steps.at(-1)!)),
    );
    const changed = hosts + Number(step === "add") - Number(step === "remove");
    [hosts, earlierHosts] = [step === "undo" ? earlierHosts : changed, hosts];
    steps.push(step);
  }
  return steps;
}
