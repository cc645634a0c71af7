import { randomUUID } from "node:crypto";
import { lookupService } from "node:dns/promises";
import { mkdirSync } from "node:fs";
import type { Server } from "node:http";
import type { MesosVersion } from "../../../../core/mesos/versions";
import { ownAddress } from "../address";
import { FatalError } from "../fatal";
import type { Flags } from "../flags/flags";
import { empty, type HttpReply, type HttpRequest } from "../http/message";
import { listen } from "../http/server";
import { serverHeader } from "../identity";
import type { Log } from "../log";
import { LoggingLevel } from "../logging-level";
import { logFileOf } from "../log-file";
import type { AgentInfo } from "../protocol";
import { admit } from "../security/http-access";
import { LONGEST_TIMER_MS } from "../timer";
import type { MasterInfo } from "../zk/master-info";
import { Membership } from "../zk/membership";
import { agentAccess, type AgentAccess } from "./access";
import { Authenticatee } from "./connection/authenticatee";
import { AgentCheckpoint } from "./checkpoint";
import { agentConfig, agentInfo } from "./config";
import { fixedMaster, masterOf } from "./connection/leader";
import { checkDockerClient } from "./processes/docker-check";
import { answerContainerCall } from "./containers/container-api";
import { ContainerCalls } from "./containers/container-calls";
import { takeOverInput } from "./containers/container-input";
import { mayUseContainer } from "./containers/container-rights";
import { executeCall } from "./executors/executor-calls";
import { ExecutorLinks } from "./executors/executor-links";
import { carryOut, type AgentParts } from "./effects";
import { MasterLink } from "./connection/link";
import { advanceAgent, nextAgentDue, type AgentEvent } from "./machine";
import { MasterCalls } from "./connection/master-calls";
import { isCheckpointed, newAgentState, type AgentState } from "./model";
import { Peers } from "./executors/peers";
import { restore, type SavedExecutor } from "./recovery";
import { answerAgent } from "./routes";
import { noteOldSandboxes } from "./garbage";
import { OldSandboxes } from "./processes/old-sandboxes";
import type { RunnerEvents } from "./processes/runner";
import { recoverMade, recoverOperations } from "./made";
import { recoveredOperation } from "./operations";
import { Workers } from "./processes/workers";

type Env = Readonly<Record<string, string | undefined>>;

const CHANCE = { random: () => Math.random(), uuid: () => randomUUID() };

/** A running agent: the state machine, and the connections and processes it acts through. */
export class AgentProcess {
  private readonly state: AgentState;
  private readonly checkpoint: AgentCheckpoint;
  private readonly calls = new MasterCalls((why) => this.log(why, "W"));
  private readonly link = new MasterLink({
    isLeader: (masterId) => this.state.leader?.id === masterId || this.state.leader?.id === "",
    message: (message) => this.happen({ kind: "message", message }),
    broken: () => this.happen({ kind: "link-broken" }),
    unreadable: (why) => this.log(`Breaking the link of the master: ${why}`, "W"),
  });
  private readonly events: RunnerEvents = {
    started: (key, pid) => this.happen({ kind: "started", key, pid }),
    notStarted: (key, why) => this.happen({ kind: "not-started", key, why }),
    exited: (key, code, signal) => {
      this.containers.taskExited(key, code, signal);
      this.happen({ kind: "exited", key, code, signal });
    },
  };
  private readonly authenticatee: Authenticatee;
  private readonly workers: Workers;
  private readonly peers: Peers;
  private readonly sandboxes: OldSandboxes;
  private readonly executors = new ExecutorLinks((pid) => this.peers.executor(pid));
  private readonly logging: LoggingLevel;
  private readonly containers: ContainerCalls;
  private readonly parts: AgentParts;
  private server: Server | undefined;
  private membership: Membership | undefined;
  private leaderName: string | undefined;
  private alarm: NodeJS.Timeout | undefined;
  private diskWatch: NodeJS.Timeout | undefined;
  private ended = false;

  private constructor(
    private readonly version: MesosVersion,
    private readonly flags: Flags,
    env: Env,
    private readonly log: Log,
    private readonly fail: (error: FatalError) => void,
    workDir: string,
    info: AgentInfo,
    private readonly access: AgentAccess,
  ) {
    this.authenticatee = new Authenticatee(version.tag, info);
    this.logging = new LoggingLevel(log);
    this.checkpoint = new AgentCheckpoint(version.tag, workDir);
    this.sandboxes = new OldSandboxes(workDir);
    this.workers = new Workers(version.tag, flags, env, workDir, this.events, access.http.known.tokenKey);
    const policy = flags.text("reconfiguration_policy") === "additive" ? "additive" : "equal";
    const agentId = this.checkpoint.recover(info, policy);
    this.state = newAgentState(
      agentConfig(version.tag, flags, env, info, access.authentication),
      agentId,
      Date.now(),
      recoverMade(version.tag, workDir, info.resources),
    );
    // A new agent has none: they were told of under the old one's id.
    for (const held of agentId === undefined ? [] : recoverOperations(workDir)) {
      this.state.operations.set(held.uuid, recoveredOperation(held, Date.now()));
    }
    noteOldSandboxes(this.state, this.sandboxes.find());
    this.peers = new Peers(this.state, (event) => this.happen(event), log);
    this.containers = new ContainerCalls(this.state, workDir, this.workers);
    const { state, checkpoint, calls, authenticatee, workers, sandboxes, executors, peers } = this;
    this.parts = {
      ...{ state, workDir, checkpoint, calls, authenticatee, workers, sandboxes, executors, peers, log },
      happen: (event) => this.happen(event),
      stop: (tasks) => void (tasks === "all" ? this.stop(() => false) : this.stop()),
      exit: (error) => this.end(error, (key) => this.isCheckpointed(key)),
    };
  }

  /** Listens, then looks for the leader. Rejects with what is wrong with flags, address or work_dir. */
  static async start(
    version: MesosVersion,
    flags: Flags,
    env: Env,
    log: Log,
    fail: (error: FatalError) => void,
  ): Promise<AgentProcess> {
    const workDir = flags.text("work_dir");
    if (workDir === undefined) throw new FatalError("Missing required option --work_dir");
    const master = masterOf(flags);
    const access = agentAccess(flags, log);
    await checkDockerClient(flags);
    mkdirSync(workDir, { recursive: true });
    const address = await ownAddress(flags, env);
    const info = agentInfo(version, flags, address, workDir);
    const agent = new AgentProcess(version, flags, env, log, fail, workDir, info, access);
    const executing = { tag: version.tag, links: agent.executors, happen: agent.parts.happen };
    agent.server = await listen(address.bindIp, address.port, serverHeader(version), {
      admit: (request) => admit(access.http, request, Date.now()),
      answer: async (request) =>
        agent.fromAuthenticator(request) ??
        (await agent.answerContainers(request)) ??
        answerAgent(
          {
            state: agent.state,
            around: {
              flags: flags.all(),
              logDir: flags.text("log_dir"),
              logFile: logFileOf(flags),
              workDir,
              leaderName: agent.leaderName,
            },
            now: Date.now(),
            logging: agent.logging,
            nested: agent.containers.nested,
            acls: access.http.acls,
            execute: (call) => executeCall(executing, call),
            fromPeer: (received) => agent.peers.take(received),
          },
          request,
        ),
      takeOver: (path, incoming, out, sender) =>
        agent.link.takeOver(path, incoming, out) ||
        takeOverInput(agent.containers, version.tag, path, incoming, out, (type, id) =>
          mayUseContainer(version.tag, access.http.acls, sender, {
            ...{ type, id },
            executor: agent.containers.nested.executorOf(id),
          }),
        ),
    });
    log(`Agent started on ${address.ip}:${address.port}`);
    agent.watchDisk();
    agent.recoverExecutors();
    agent.join(master);
    return agent;
  }

  /** Ends itself, with the tasks that may not outlive it; its session is left to time out. */
  async stop(outlives = (key: string) => this.isCheckpointed(key)): Promise<void> {
    this.ended = true;
    clearTimeout(this.alarm);
    clearInterval(this.diskWatch);
    this.membership?.abandon();
    this.calls.close();
    this.link.drop();
    this.server?.close();
    this.server?.closeAllConnections();
    this.executors.closeAll();
    this.peers.closeAll();
    await Promise.all([this.workers.end(outlives), this.containers.end()]);
  }

  private isCheckpointed(key: string): boolean {
    const executor = this.state.runs.get(key)?.executor ?? this.state.executors.get(key);
    return executor !== undefined && isCheckpointed(executor);
  }

  /** Goes on with what an earlier life left. */
  private recoverExecutors(): void {
    const { agentId } = this.state;
    if (agentId === undefined) return;
    let saved: readonly SavedExecutor[];
    try {
      saved = this.workers.store.read(agentId, this.flags.boolean(true, "strict"));
    } catch (cause) {
      const why = cause instanceof Error ? cause.message : String(cause);
      throw new FatalError(`Failed to perform recovery: ${why}`, { cause });
    }
    const executors = saved.map((one) => restore(this.state, one, Date.now()));
    const config = executors.length === 0 ? undefined : this.checkpoint.recoverDrain(agentId);
    if (config !== undefined) this.state.drain = { config, startedAt: Date.now() };
    for (const executor of executors) this.workers.adopt(agentId, executor);
    this.happen({ kind: "recovered" });
  }

  /** Takes what a master says to the process that proves who the agent is. */
  private fromAuthenticator(request: HttpRequest): HttpReply | undefined {
    const said = this.authenticatee.received(request);
    if (said === undefined) return undefined;
    this.happen({ kind: "authentication", said });
    return empty(202);
  }

  private async answerContainers(request: HttpRequest): Promise<HttpReply | undefined> {
    if (this.state.recoverBy !== undefined) return undefined;
    return answerContainerCall(this.containers, this.version.tag, request, this.access.http.acls);
  }

  private join(master: ReturnType<typeof masterOf>): void {
    if (master.kind === "fixed") {
      const leader = fixedMaster(master);
      this.detected(leader);
      return;
    }
    this.membership = new Membership(
      {
        url: master.url,
        tag: this.version.tag,
        sessionTimeoutMs: this.flags.duration(10_000, "zk_session_timeout"),
        log: this.log,
      },
      {
        detected: (leader) => {
          this.link.drop();
          this.detected(leader?.info);
        },
        failed: (why) => this.end(new FatalError(why)),
        // What was known stays known: the next session tells whether the leader changed.
        lost: () => !this.ended,
        replicas: () => undefined,
      },
    );
    this.membership.join();
  }

  private detected(leader: MasterInfo | undefined): void {
    this.leaderName = undefined;
    this.calls.turnTo(leader);
    this.happen({ kind: "detected", leader });
    if (leader === undefined) return;
    lookupService(leader.ip, 0).then(
      ({ hostname }) => {
        if (this.state.leader?.ip === leader.ip) this.leaderName = hostname;
      },
      // Its own word for itself has to do.
      () => undefined,
    );
  }

  private happen(event: AgentEvent): void {
    if (this.ended) return;
    const effects = advanceAgent(this.state, event, Date.now(), CHANCE);
    try {
      for (const effect of effects) carryOut(this.parts, effect);
    } catch (cause) {
      // An agent that cannot keep what it has to remember must not go on.
      this.end(new FatalError(cause instanceof Error ? cause.message : String(cause), { cause }));
      return;
    }
    this.containers.sweep();
    this.setAlarm();
  }

  /** The fuller it is, the sooner sandboxes go. */
  private watchDisk(): void {
    const look = (): void => {
      const share = this.sandboxes.diskShare();
      if (share === undefined) this.log("Failed to get disk usage", "E");
      else this.happen({ kind: "disk-used", share });
    };
    const everyMs = this.flags.duration(60_000, "disk_watch_interval");
    this.diskWatch = setInterval(look, Math.min(everyMs, LONGEST_TIMER_MS)).unref();
  }

  /** Whoever ended in this step is to be gone, not to wait for what is due. */
  private setAlarm(): void {
    clearTimeout(this.alarm);
    const due = this.ended ? undefined : nextAgentDue(this.state);
    if (due === undefined) return;
    const inMs = Math.min(Math.max(due - Date.now(), 1), LONGEST_TIMER_MS);
    this.alarm = setTimeout(() => this.happen({ kind: "tick" }), inMs);
  }

  private end(error: FatalError, outlives: (key: string) => boolean = () => false): void {
    if (this.ended) return;
    this.stop(outlives).then(
      () => this.fail(error),
      () => this.fail(error),
    );
  }
}
