/** The frameworks and tasks that existed before a test started, such as Marathon and its apps. */
export interface Earlier {
  readonly frameworks: readonly string[];
  readonly tasks: readonly TaskId[];
  /** Those of `frameworks` whose scheduler the cluster's own file starts, usually as an app. They may be the ones under test. */
  readonly residents?: readonly string[];
}

/** Identifies a task. A task id is unique only within its framework. */
export interface TaskId {
  readonly framework: string;
  readonly id: string;
}

/** Used outside a test, where every framework and task counts. */
const nothingEarlier: Earlier = { frameworks: [], tasks: [] };

export function isOwnFramework(id: string, { frameworks }: Earlier): boolean {
  return !frameworks.includes(id);
}

/** Whether the task started during the test. This includes a task that the test launched through Marathon. */
export function isOwnTask({ framework, id }: TaskId, { tasks }: Earlier): boolean {
  return !tasks.some((task) => task.id === id && task.framework === framework);
}

/** Treats the resident frameworks and all their tasks as the test's. */
export function withoutResidents({ frameworks, tasks, residents = [] }: Earlier): Earlier {
  return {
    frameworks: frameworks.filter((id) => !residents.includes(id)),
    tasks: tasks.filter(({ framework }) => !residents.includes(framework)),
  };
}

/** Returns what existed before all of several tests that share a cluster. */
export function beforeAll(lists: readonly Earlier[]): Earlier {
  const [first = nothingEarlier, ...others] = lists;
  return {
    frameworks: first.frameworks.filter((id) => !others.some((other) => isOwnFramework(id, other))),
    tasks: first.tasks.filter((task) => !others.some((other) => isOwnTask(task, other))),
    ...(first.residents && { residents: first.residents }),
  };
}
