// @ts-check
// The master's web page, which shows the cluster's resources and tasks. It contacts only the master and its agents.
// install.sh inlines this file into index.html, because a master serves only one file.
"use strict";

/**
 * The fields of a master's /state that this page uses.
 * @typedef {Record<string, number | string>} Resources
 * @typedef {{value: string, parent?: {value: string}}} ContainerId
 * @typedef {{state: string, timestamp: number, container_status?: {container_id?: ContainerId}}} Status
 * @typedef {{id: string, name: string, framework_id: string, executor_id: string, slave_id: string, state: string, resources: Resources, statuses?: Status[]}} Task
 * @typedef {{id: string, name: string, user?: string, role?: string, roles?: string[], active: boolean, webui_url?: string, registered_time?: number, unregistered_time?: number, used_resources?: Resources, tasks: Task[], completed_tasks: Task[], unreachable_tasks?: Task[]}} Framework
 * @typedef {{id: string, pid: string, hostname: string, active: boolean, version?: string, resources: Resources, used_resources: Resources}} Agent
 * @typedef {{version: string, cluster?: string, pid: string, elected_time?: number, slaves: Agent[], frameworks: Framework[], completed_frameworks: Framework[]}} State
 *
 * The fields of an agent's /state.
 * @typedef {{id: string, container: string, directory: string}} Executor
 * @typedef {{id: string, executors: Executor[], completed_executors: Executor[]}} AgentFramework
 * @typedef {{frameworks: AgentFramework[], completed_frameworks: AgentFramework[]}} AgentState
 *
 * @typedef {{path: string, size: number, mode: string, mtime: number}} File
 *
 * The URL's fragment, which selects the task whose files are shown. `container` is set for a task in a group.
 * @typedef {{agent: string, framework: string, executor: string, container: string, task: string,
 *   path: string}} FileTarget
 */

const REFRESH_MS = 5_000;
const TIMEOUT_MS = 6_000;
const MAX_ROWS = 200;
const MAX_TEXT = 100_000;

// --- Pure helpers -------------------------------------------------------------

/** `slave(1)@10.0.0.2:5051` -> `10.0.0.2:5051`. @param {string} pid */
function addressOf(pid) {
  return pid.slice(pid.lastIndexOf("@") + 1);
}

/** Formats an amount. Mesos reports memory and disk in MB. @param {string} name @param {number} amount */
function formatAmount(name, amount) {
  if (name === "mem" || name === "disk") {
    return amount >= 1024 ? `${round(amount / 1024)} GB` : `${round(amount)} MB`;
  }
  return String(round(amount));
}

/** @param {number} amount */
function round(amount) {
  return Math.round(amount * 100) / 100;
}

/** Formats resources, such as `0.5 cpus, 64 MB mem`. @param {Resources} resources */
function formatResources(resources) {
  const { cpus = 0, mem = 0, disk = 0, ...rest } = resources;
  const amounts = Object.entries({ cpus, mem, disk, ...rest }).filter(([, amount]) => Number(amount) > 0);
  return (
    amounts.map(([name, amount]) => `${formatAmount(name, Number(amount))} ${name}`).join(", ") || "none"
  );
}

/** @param {number} bytes */
function fileSize(bytes) {
  if (bytes < 1000) return `${bytes} bytes`;
  const [unit, factor] = bytes < 1e6 ? ["kB", 1e3] : bytes < 1e9 ? ["MB", 1e6] : ["GB", 1e9];
  return `${round(bytes / Number(factor))} ${unit}`;
}

/** @param {number | undefined} seconds since 1970 @param {number} now milliseconds */
function ago(seconds, now) {
  if (!seconds) return "";
  const elapsed = Math.max(0, now / 1000 - seconds);
  if (elapsed < 60) return "just now";
  if (elapsed < 3600) return `${Math.floor(elapsed / 60)} min ago`;
  return elapsed < 172_800
    ? `${Math.floor(elapsed / 3600)} h ago`
    : `${Math.floor(elapsed / 86_400)} days ago`;
}

/** The time of a task's latest state change. @param {Task} task */
function lastChanged({ statuses = [] }) {
  return Math.max(0, ...statuses.map(({ timestamp }) => timestamp));
}

/** All running, finished and unreachable tasks, newest first. @param {State} state */
function tasksOf({ frameworks, completed_frameworks: completed }) {
  const newest = (/** @type {Task} */ a, /** @type {Task} */ b) => lastChanged(b) - lastChanged(a);
  const all = [...frameworks, ...completed];
  return {
    running: all.flatMap(({ tasks }) => tasks).sort(newest),
    ended: all
      .flatMap(({ completed_tasks: ended, unreachable_tasks: lost = [] }) => [...ended, ...lost])
      .sort(newest),
  };
}

/** Builds the link to a task's files. A command task's executor has the task's id. @param {Task} task */
function filesLink(task) {
  const ids = (task.statuses ?? []).flatMap(({ container_status: status }) => status?.container_id ?? []);
  return `#${new URLSearchParams({
    agent: task.slave_id,
    framework: task.framework_id,
    executor: task.executor_id || task.id,
    container: ids.find(({ parent }) => parent !== undefined)?.value ?? "",
    task: task.id,
    path: "",
  })}`;
}

/** @param {string} hash @returns {FileTarget | undefined} */
function parseFragment(hash) {
  const params = new URLSearchParams(hash.slice(1));
  const get = (/** @type {string} */ name) => params.get(name) ?? "";
  if (get("agent") === "") return undefined;
  return {
    agent: get("agent"),
    framework: get("framework"),
    executor: get("executor"),
    container: get("container"),
    task: get("task"),
    path: get("path"),
  };
}

/** A task's sandbox, or undefined if the agent has removed it. @param {AgentState} state @param {FileTarget} target */
function sandboxOf({ frameworks, completed_frameworks: completed }, target) {
  const executors = [...frameworks, ...completed]
    .filter(({ id }) => id === target.framework)
    .flatMap((framework) => [...framework.executors, ...framework.completed_executors]);
  const directory = executors.find(({ id }) => id === target.executor)?.directory;
  return directory === undefined || target.container === ""
    ? directory
    : `${directory}/containers/${target.container}`;
}

/** A framework's web UI link, if it is safe to follow. @param {string | undefined} url */
function safeLink(url) {
  return url !== undefined && /^https?:\/\//i.test(url) ? url : undefined;
}

// --- Requests ---------------------------------------------------------------------

/** A failed request, with a message for the user. */
class RequestError extends Error {}

let requestCount = 0;

/**
 * Queries a master or an agent on another origin. Mesos allows cross-origin reads only through JSONP, that is, as
 * scripts that call a function.
 * @param {string} url @returns {Promise<any>}
 */
function fetchJsonp(url) {
  return new Promise((resolve, reject) => {
    const name = `answer${++requestCount}`;
    const script = document.createElement("script");
    const cleanUp = () => {
      clearTimeout(timer);
      script.remove();
      // Leave a no-op in place, because a late response will still invoke the callback.
      /** @type {any} */ (window)[name] = () => undefined;
    };
    const fail = () => {
      cleanUp();
      reject(new RequestError("no answer"));
    };
    const timer = setTimeout(fail, TIMEOUT_MS);
    /** @type {any} */ (window)[name] = (/** @type {unknown} */ response) => {
      cleanUp();
      resolve(response);
    };
    script.onerror = fail;
    script.src = `${url}${url.includes("?") ? "&" : "?"}jsonp=${name}`;
    document.head.append(script);
  });
}

/** Whether the master requires a login. If so, the browser prompts for it once. */
let login = /** @type {"not needed" | "needed" | "done" | "refused"} */ ("not needed");

/** @returns {Promise<{state: State, standby: boolean}>} */
async function fetchState() {
  // Omit any credentials in the page's own URL, because scripts may not fetch such URLs.
  const url = `${location.origin}/state`;
  const response = await fetch(url, {
    redirect: "manual",
    credentials: login === "not needed" ? "omit" : "same-origin",
    // Give the user time to type a name and password.
    signal: AbortSignal.timeout(login === "needed" ? 600_000 : TIMEOUT_MS),
  }).catch(() => undefined);
  if (response === undefined) {
    throw new RequestError("This master is not responding. It may have stopped or be restarting.");
  }
  if (response.status === 401 && login === "not needed") {
    login = "needed";
    return fetchState();
  }
  if (login === "needed") login = response.status === 401 ? "refused" : "done";
  if (response.type === "opaqueredirect") {
    const state = await fetchJsonp(url).catch(() => undefined);
    if (state !== undefined) return { state, standby: true };
    throw new RequestError(
      "This master is not the leader, and the leader is not responding. If this browser cannot reach it, run " +
        "`mesos-matrix connect NAME --open`. If it requires a login, open its page first: `mesos-matrix status NAME` " +
        "shows which master leads.",
    );
  }
  if (response.status === 401) {
    throw new RequestError(
      "You must log in to see this cluster's state. Reload the page and enter a name and password.",
    );
  }
  if (response.status === 403)
    throw new RequestError("This cluster's rules (ACLs) do not let you see its state.");
  if (response.status === 503)
    throw new RequestError("There is no leading master at the moment. An election usually takes seconds.");
  if (!response.ok)
    throw new RequestError(`The master answered ${response.status}: ${await response.text()}`);
  return { state: await response.json(), standby: false };
}

/** @param {string} id */
const storageKey = (id) => `address of ${id}`;

/** Returns an agent's URL. An address entered by the user takes precedence. @param {Agent} agent */
function agentUrl({ id, pid }) {
  return `${location.protocol}//${sessionStorage.getItem(storageKey(id)) ?? addressOf(pid)}`;
}

/**
 * @typedef {{files: File[], folder: string}} Folder
 * @typedef {{text: string, from: number, folder: string}} Text
 * @param {Agent} agent @param {FileTarget} target @returns {Promise<Folder | Text>}
 */
async function fetchFiles(agent, target) {
  const url = agentUrl(agent);
  const folder = sandboxOf(await fetchJsonp(`${url}/state`), target);
  if (folder === undefined) throw new RequestError("The agent no longer has this task's files.");
  const path = `path=${encodeURIComponent(folder + target.path)}`;
  if (target.path === "" || target.path.endsWith("/")) {
    return { files: await fetchJsonp(`${url}/files/browse?${path}`), folder };
  }
  const { offset: size } = await fetchJsonp(`${url}/files/read?${path}&offset=-1`);
  const from = Math.max(0, size - MAX_TEXT);
  const { data } = await fetchJsonp(`${url}/files/read?${path}&offset=${from}&length=${MAX_TEXT}`);
  return { text: data, from, folder };
}

// --- Drawing ----------------------------------------------------------------------

/**
 * Creates an element. Text is never parsed as HTML, because names come from untrusted frameworks.
 * @param {string} tag @param {Record<string, string | undefined>} [attributes] @param {(Node | string)[]} children
 */
function el(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== undefined) element.setAttribute(name, value);
  }
  element.append(...children);
  return element;
}

/**
 * Updates only the DOM nodes that differ, to preserve focus, selection and scroll position.
 * @param {Element} old
 * @param {Element} desired
 */
function update(old, desired) {
  for (const { name } of [...old.attributes]) if (!desired.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of desired.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  const children = [...desired.childNodes];
  while (old.childNodes.length > children.length) old.lastChild?.remove();
  children.forEach((child, i) => {
    const current = old.childNodes[i];
    if (current === undefined) old.append(child);
    else if (current instanceof Element && child instanceof Element && current.tagName === child.tagName) {
      update(current, child);
    } else if (!current.isEqualNode(child)) current.replaceWith(child);
  });
}

/**
 * Builds a table with explicit ARIA roles, because the mobile styles remove the implicit ones.
 * @param {string[]} head
 * @param {(Node | string)[][]} rows
 */
function table(head, rows) {
  if (rows.length === 0) return el("p", { class: "faint" }, "none");
  const cells = (/** @type {(Node | string)[]} */ row) =>
    row.map((cell, i) => el("td", { role: "cell", "data-label": head[i] }, el("span", {}, cell)));
  const top = head.map((name) => el("th", { role: "columnheader", scope: "col" }, name));
  return el(
    "table",
    { role: "table" },
    el("thead", { role: "rowgroup" }, el("tr", { role: "row" }, ...top)),
    el(
      "tbody",
      { role: "rowgroup" },
      ...rows.slice(0, MAX_ROWS).map((row) => el("tr", { role: "row" }, ...cells(row))),
    ),
  );
}

/** @param {string} title @param {string[]} head @param {(Node | string)[][]} rows */
function section(title, head, rows) {
  const more =
    rows.length > MAX_ROWS ? [el("p", { class: "faint" }, `The newest ${MAX_ROWS} are shown.`)] : [];
  return el("section", {}, el("h2", {}, `${title} (${rows.length})`), table(head, rows), ...more);
}

/** @param {string} name @param {Agent} agent */
function usage(name, agent) {
  const [all, used] = [agent.resources, agent.used_resources].map((resources) =>
    Number(resources[name] ?? 0),
  );
  if (!all) return "none";
  const share = `width: ${Math.min(100, (100 * (used ?? 0)) / all)}%`;
  const text = `${formatAmount(name, used ?? 0)} used, ${formatAmount(name, all - (used ?? 0))} free`;
  return el(
    "span",
    {},
    text,
    el("span", { class: "bar", "aria-hidden": "true" }, el("span", { style: share })),
  );
}

/** @param {string} name @param {string} [more] */
function nameCell(name, more) {
  return el(
    "span",
    {},
    name,
    ...(more === undefined || more === "" || more === name ? [] : [el("small", {}, more)]),
  );
}

/** @param {State} state @param {boolean} standby @param {number} now */
function overview(state, standby, now) {
  const agents = new Map(state.slaves.map((agent) => [agent.id, agent]));
  const frameworks = new Map(
    [...state.completed_frameworks, ...state.frameworks].map((framework) => [framework.id, framework]),
  );
  const { running, ended } = tasksOf(state);
  const taskRow = (/** @type {Task} */ task) => [
    nameCell(task.name, task.id),
    el(
      "span",
      /LOST|FAILED|ERROR|UNREACHABLE|GONE|DROPPED/.test(task.state) ? { class: "bad" } : {},
      task.state,
    ),
    frameworks.get(task.framework_id)?.name ?? task.framework_id,
    agents.get(task.slave_id)?.hostname ?? "gone",
    formatResources(task.resources),
    ago(lastChanged(task), now),
    agents.has(task.slave_id)
      ? el("a", { href: filesLink(task), "aria-label": `files of ${task.name}` }, "files")
      : el("span", { class: "faint" }, "on an agent that is gone"),
  ];
  const taskHead = ["task", "state", "framework", "agent", "resources", "since", "sandbox"];
  return el(
    "main",
    {},
    el("h1", {}, `Apache Mesos ${state.version}${state.cluster ? `, cluster ${state.cluster}` : ""}`),
    el(
      "p",
      { class: "note" },
      `Leading master: ${addressOf(state.pid)}, elected ${ago(state.elected_time, now)}.`,
      ...(standby ? [" This master is not the leader; the data shown comes from the leader."] : []),
    ),
    section(
      "Agents",
      ["agent", "state", "cpus", "memory", "disk", "version"],
      state.slaves.map((agent) => [
        addressOf(agent.pid).startsWith(`${agent.hostname}:`)
          ? addressOf(agent.pid)
          : nameCell(agent.hostname, addressOf(agent.pid)),
        agent.active ? "active" : el("span", { class: "bad" }, "not connected"),
        usage("cpus", agent),
        usage("mem", agent),
        usage("disk", agent),
        agent.version ?? "",
      ]),
    ),
    section(
      "Frameworks",
      ["framework", "state", "roles", "tasks", "resources", "registered"],
      state.frameworks.map((framework) => {
        const link = safeLink(framework.webui_url);
        const name = framework.name || framework.id;
        return [
          nameCell(name, framework.id),
          ...[framework.active ? "active" : "inactive"],
          (framework.roles ?? [framework.role ?? "*"]).join(", "),
          String(framework.tasks.length),
          formatResources(framework.used_resources ?? {}),
          el(
            "span",
            {},
            ago(framework.registered_time, now),
            ...(link === undefined ? [] : [" ", el("a", { href: link, rel: "noopener" }, "its own page")]),
          ),
        ];
      }),
    ),
    section("Running tasks", taskHead, running.map(taskRow)),
    section("Finished tasks", taskHead, ended.map(taskRow)),
  );
}

/** @param {FileTarget} target @param {string} path */
const linkTo = (target, path) => `#${new URLSearchParams({ ...target, path })}`;

/** @param {Agent} agent @param {FileTarget} target @param {Folder | Text} found */
function filesView(agent, target, found) {
  const parts = target.path.split("/").filter((part) => part !== "");
  const trail = parts.slice(0, -1).flatMap((part, i) => {
    const path = `/${parts.slice(0, i + 1).join("/")}/`;
    return [" / ", el("a", { href: linkTo(target, path) }, part)];
  });
  const last = parts.at(-1);
  return el(
    "main",
    {},
    el("p", {}, el("a", { href: "#" }, "Back to the cluster")),
    el("h1", {}, `Files of ${target.task}`),
    el("p", { class: "faint" }, `on agent ${agent.hostname}, in ${found.folder}`),
    el(
      "p",
      {},
      ...(last === undefined
        ? ["sandbox"]
        : [el("a", { href: linkTo(target, "") }, "sandbox"), ...trail, ` / ${last}`]),
    ),
    "files" in found ? folderView(target, found) : textView(agent, target, found),
  );
}

/** @param {FileTarget} target @param {Folder} folder */
function folderView(target, { files }) {
  const rows = files.map(({ path, size, mode, mtime }) => {
    const name = path.slice(path.lastIndexOf("/") + 1);
    const isFolder = mode.startsWith("d");
    const href = linkTo(target, `${target.path || "/"}${name}${isFolder ? "/" : ""}`);
    return [
      el("a", { href }, isFolder ? `${name}/` : name),
      isFolder ? "folder" : fileSize(size),
      new Date(mtime * 1000).toLocaleString(),
    ];
  });
  return table(["file", "size", "changed"], rows);
}

/** @param {Agent} agent @param {FileTarget} target @param {Text} found */
function textView(agent, target, { text, from, folder }) {
  const download = `${agentUrl(agent)}/files/download?path=${encodeURIComponent(folder + target.path)}`;
  return el(
    "div",
    {},
    el("p", {}, el("a", { href: download }, "Download the whole file")),
    ...(from > 0 ? [el("p", { class: "faint" }, `The last ${fileSize(MAX_TEXT)} are shown.`)] : []),
    text === "" ? el("p", { class: "faint" }, "The file is empty.") : el("pre", { tabindex: "0" }, text),
  );
}

/** Explains why an agent may be unreachable, and what to do. @param {Agent} agent @param {FileTarget} target */
function unreachableView(agent, target) {
  const url = agentUrl(agent);
  return el(
    "main",
    {},
    el("p", {}, el("a", { href: "#" }, "Back to the cluster")),
    el("h1", {}, `Files of ${target.task}`),
    el(
      "p",
      { class: "problem" },
      `They are on agent ${agent.hostname}, and this browser gets no answer from ${url}. There are two usual causes:`,
    ),
    el(
      "ul",
      {},
      el(
        "li",
        {},
        "The address belongs to the cluster's own network, which this browser cannot reach. ",
        el("code", {}, "mesos-matrix connect NAME --open"),
        " starts a browser that can. Or enter the address that this command prints for the agent:",
        el(
          "form",
          { "data-agent": agent.id },
          el(
            "label",
            {},
            "host:port ",
            el("input", { name: "address", size: "22", placeholder: "127.0.0.1:32768" }),
          ),
          " ",
          el("button", {}, "Use it"),
        ),
      ),
      el(
        "li",
        {},
        "The agent requires a login. ",
        el("a", { href: `${url}/state`, target: "_blank", rel: "noopener" }, "Log in there"),
        ", then come back.",
      ),
    ),
  );
}

/** @param {string} text */
function problemView(text) {
  return el("main", {}, el("h1", {}, "Apache Mesos"), el("p", { class: "problem", role: "alert" }, text));
}

/** Builds the view for the current URL. */
async function view() {
  const { state, standby } = await fetchState();
  document.title = `Mesos ${state.version}${state.cluster ? `, ${state.cluster}` : ""}`;
  const target = parseFragment(location.hash);
  if (target === undefined) return overview(state, standby, Date.now());
  const agent = state.slaves.find(({ id }) => id === target.agent);
  if (agent === undefined) throw new RequestError("This task's agent is gone, so its files are unavailable.");
  try {
    return filesView(agent, target, await fetchFiles(agent, target));
  } catch (error) {
    if (!(error instanceof RequestError) || error.message !== "no answer") throw error;
    return unreachableView(agent, target);
  }
}

function start() {
  const page = /** @type {HTMLElement} */ (document.getElementById("page"));
  /** @type {number | undefined} */
  let timer;
  let latestDraw = 0;
  const draw = async () => {
    const thisDraw = ++latestDraw;
    clearTimeout(timer);
    const startedAt = Date.now();
    const content = await view().catch((error) =>
      problemView(error instanceof RequestError ? error.message : String(error)),
    );
    if (thisDraw !== latestDraw) return; // The user has navigated away in the meantime.
    const before = page.querySelector("pre");
    const atBottom = before === null || before.scrollTop + before.clientHeight >= before.scrollHeight - 5;
    update(page, el("div", { id: "page" }, content));
    // Keep a log scrolled to its end, unless the user has scrolled up.
    const text = page.querySelector("pre");
    if (text !== null && atBottom) text.scrollTop = text.scrollHeight;
    // Poll less often if the cluster is large and slow to respond.
    if (login !== "refused")
      timer = window.setTimeout(draw, Math.max(REFRESH_MS, 5 * (Date.now() - startedAt)));
  };
  window.addEventListener("hashchange", () => {
    page.replaceChildren(el("p", { role: "status" }, "Asking the agent …"));
    window.scrollTo(0, 0);
    void draw();
  });
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) clearTimeout(timer);
    else if (login !== "refused") void draw();
  });
  page.addEventListener("submit", (event) => {
    event.preventDefault();
    const form = /** @type {HTMLFormElement} */ (event.target);
    const address = String(new FormData(form).get("address"))
      .trim()
      .replace(/^https?:\/\//, "")
      .replace(/\/.*$/, "");
    const key = storageKey(form.dataset.agent ?? "");
    if (address === "") sessionStorage.removeItem(key);
    else sessionStorage.setItem(key, address);
    void draw();
  });
  void draw();
}

if (typeof module === "object") {
  module.exports = {
    addressOf,
    ago,
    fileSize,
    formatResources,
    parseFragment,
    filesLink,
    safeLink,
    sandboxOf,
    tasksOf,
  };
} else start();
