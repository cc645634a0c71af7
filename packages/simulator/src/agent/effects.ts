import type { FatalError } from "../fatal";
import type { Log } from "../log";
import type { AgentCheckpoint } from "./checkpoint";
import { checkTimeoutMs, type Which } from "./checks";
import type { Authenticatee } from "./connection/authenticatee";
import type { MasterCalls } from "./connection/master-calls";
import type { ExecutorLinks } from "./executors/executor-links";
import type { Peers } from "./executors/peers";
import type { AgentEvent } from "./machine";
import { keepMade, keepOperations } from "./made";
import type { AgentEffect, AgentState, OldSandbox, Run } from "./model";
import { runCheck } from "./processes/check-runner";
import type { OldSandboxes } from "./processes/old-sandboxes";
import { taskSandboxPath, touchSandbox } from "./processes/sandbox";
import type { Workers } from "./processes/workers";

/** What an agent acts with. */
export interface AgentParts {
  readonly state: AgentState;
  readonly workDir: string;
  readonly checkpoint: AgentCheckpoint;
  readonly calls: MasterCalls;
  readonly authenticatee: Authenticatee;
  readonly workers: Workers;
  readonly sandboxes: OldSandboxes;
  readonly executors: ExecutorLinks;
  readonly peers: Peers;
  readonly log: Log;
  readonly happen: (event: AgentEvent) => void;
  /** Ends the agent, with all tasks or with those only that may not outlive it. */
  readonly stop: (tasks: "all" | "not checkpointed") => void;
  /** Ends it for a reason; tasks that may outlive it go on. */
  readonly exit: (error: FatalError) => void;
}

/** Carries out what the state machine wants done. Throws where something cannot be stored. */
export function carryOut(parts: AgentParts, effect: AgentEffect): void {
  switch (effect.kind) {
    case "post": {
      const registers = effect.message.kind === "register" || effect.message.kind === "reregister";
      // One that was answered meanwhile would be out of date, and the next try says more than an older one.
      const since = parts.state.registerAt;
      parts.calls.post(effect.message, () => !registers || parts.state.registerAt === since);
      return;
    }
    case "prove": {
      if (parts.state.leader !== undefined) {
        parts.authenticatee.send(parts.state.leader, effect.type, effect.message);
      }
      return;
    }
    case "exit": {
      parts.exit(effect.error);
      return;
    }
    case "remember": {
      parts.checkpoint.remember(effect.agentId, parts.state.config.info);
      return;
    }
    case "keep-made": {
      keepMade(parts.workDir, effect.resources);
      return;
    }
    case "keep-operations": {
      keepOperations(parts.workDir, effect.operations);
      return;
    }
    case "launch": {
      parts.workers.launch(parts.state, effect.run);
      return;
    }
    case "launch-executor": {
      parts.workers.launchExecutor(parts.state, effect.executor);
      return;
    }
    case "signal": {
      parts.workers.signal(effect.key, effect.signal);
      return;
    }
    case "tell-executor": {
      parts.executors.send(effect.link, effect.event);
      return;
    }
    case "close-executor": {
      parts.executors.close(effect.link);
      return;
    }
    case "tell-driver": {
      parts.peers.tellFramework(effect.pid, effect.message);
      return;
    }
    case "check": {
      check(parts, effect.run, effect.which);
      return;
    }
    case "checkpoint": {
      const { agentId = "", drivers } = parts.state;
      parts.workers.store.write(agentId, effect.executor, drivers.get(effect.executor.frameworkId));
      return;
    }
    case "discard": {
      parts.workers.store.discard(parts.state.agentId ?? "", effect.executor);
      touchSandbox(parts.workDir, parts.state.agentId ?? "", effect.executor);
      return;
    }
    case "remove-sandbox": {
      removeSandbox(parts, effect.sandbox);
      return;
    }
    case "leave": {
      parts.log("Recovery in cleanup mode is done");
      parts.stop("not checkpointed");
      return;
    }
    case "shut-down": {
      if (effect.forget) parts.checkpoint.forget();
      parts.stop("all");
      return;
    }
    case "keep-drain": {
      parts.checkpoint.keepDrain(parts.state.agentId ?? "", effect.config);
      return;
    }
    case "log": {
      parts.log(effect.text);
      return;
    }
  }
}

function removeSandbox({ sandboxes, log, happen }: AgentParts, sandbox: OldSandbox): void {
  sandboxes.remove(sandbox).then(
    (succeeded) => happen({ kind: "sandbox-removed", succeeded, failed: 0 }),
    (error: unknown) => {
      const why = error instanceof Error ? error.message : String(error);
      log(`Failed to delete the sandbox of executor '${sandbox.id}': ${why}`, "W");
      happen({ kind: "sandbox-removed", succeeded: 0, failed: 1 });
    },
  );
}

function check({ state, workDir, workers, happen }: AgentParts, run: Run, which: Which): void {
  const sandbox = taskSandboxPath(workDir, state.agentId ?? "", run);
  const docker = run.task.container?.type === "DOCKER";
  const { containers } = workers;
  void runCheck(run, which, {
    timeoutMs: checkTimeoutMs(state.config.tag, run, which),
    sandbox,
    env: workers.taskEnv(state, run),
    ...(docker ? { inContainer: (words, ms) => containers.exec(run, words, ms) } : {}),
  }).then((result) => happen({ kind: "checked", key: run.key, which, result }));
}
