// Hooks that give the tests of a `describe` a temporary folder or other environment variables.
import { Folder, Scratch } from "./harness";
import { withEnv } from "./with-env";

/** Whether each test gets its own, or all tests of the `describe` share one. */
type Scope = "test" | "suite";

class CurrentFolder extends Folder {
  current: Scratch | undefined;

  get path(): string {
    if (this.current === undefined) throw new Error("the folder exists only in hooks and tests");
    return this.current.path;
  }
}

/** Creates an empty folder. It is removed after the closing hooks of the `describe`, which can therefore use it. */
export function useScratch(scope: Scope = "test"): Folder {
  const folder = new CurrentFolder();
  const [atStart, atEnd] =
    scope === "test" ? [beforeEach, "afterEach" as const] : [before, "afterAll" as const];
  // Mocha runs hooks in the order of their declaration, so the closing hook is declared only when the suite starts.
  before(function () {
    this.runnable().parent?.[atEnd](() => folder.current?.[Symbol.dispose]());
  });
  atStart(() => {
    folder.current = new Scratch();
  });
  return folder;
}

/** Like `useScratch`, but the folder is also the user's state folder. */
export function useStateFolder(scope: Scope = "test"): Folder {
  const folder = useScratch(scope);
  useEnv(() => ({ XDG_STATE_HOME: folder.path }), scope);
  return folder;
}

/** Like `useScratch`, but the folder is also the working directory, so that a test does not see the runs in the checkout. */
export function useWorkingFolder(): Folder {
  const folder = useScratch();
  const previous = process.cwd();
  beforeEach(() => process.chdir(folder.path));
  afterEach(() => process.chdir(previous));
  return folder;
}

/** The variables are restored before the closing hooks that follow, because Mocha skips the rest if one of them fails. */
export function useEnv(variables: () => Parameters<typeof withEnv>[0], scope: Scope = "test"): void {
  const [atStart, atEnd] = scope === "test" ? [beforeEach, afterEach] : [before, after];
  let changed: Disposable | undefined;
  atStart(() => {
    changed = withEnv(variables());
  });
  atEnd(() => changed?.[Symbol.dispose]());
}
