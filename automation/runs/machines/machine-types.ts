// The sizes of Google's machine types follow from their names.
// Source: https://cloud.google.com/compute/docs/general-purpose-machines
// Pure.

export interface MachineSize {
  readonly cpus: number;
  /** In MiB. */
  readonly memory: number;
}

/** The MiB per vCPU in each class. Where the series differ, this is the least. */
const memoryPerCpu: Readonly<Record<string, number>> = { highcpu: 920, standard: 3840, highmem: 6656 };

/** Estimates a machine's size before it exists. */
export function sizeOfMachineType(machineType: string): MachineSize {
  const [, customCpus, customMemory] = /custom-(\d+)-(\d+)/.exec(machineType) ?? [];
  if (customCpus !== undefined) return { cpus: Number(customCpus), memory: Number(customMemory) };
  const [, kind = "", count] = machineType.split("-");
  // A type without a number, such as e2-medium, gets about one processor's time.
  const cpus = Number(count) || 1;
  return { cpus, memory: cpus * (memoryPerCpu[kind] ?? 3840) };
}
