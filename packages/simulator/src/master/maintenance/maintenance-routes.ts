import { httpHas } from "../../releases/http-wording";
import { badRequest, methodNotAllowed, plain, type HttpReply, type HttpRequest } from "../../http/message";
import { mesosJson } from "../../http/mesos-json";
import { isObject, type Json } from "../../wire/json";
import { v1Messages } from "../../wire/message-set";
import { startMaintenance, stopMaintenance, updateSchedule } from "./maintenance";
import { maintenanceStatus, scheduleView } from "./maintenance-views";
import type { MachineId, Schedule } from "../operator/operator-state";
import type { MasterFacts } from "../facts";
import { parseJson } from "../../wire/parse-json";

/** Answers `/maintenance/...` and `/machine/...`. Source: Master::Http::maintenanceSchedule and below in src/master/http.cpp. */
export function answerMaintenance(facts: MasterFacts, endpoint: string, request: HttpRequest): HttpReply {
  const { state, operate } = facts;
  const { tag } = state.config;
  const { method, body, principal } = request;
  switch (endpoint) {
    case "/maintenance/status":
      return method === "GET"
        ? mesosJson(tag, maintenanceStatus(state, principal))
        : wrongMethod(tag, ["GET"], method);
    case "/maintenance/schedule":
      if (method === "GET") return mesosJson(tag, scheduleView(state, principal));
      if (method !== "POST") return wrongMethod(tag, ["GET", "POST"], method);
      return changed(
        facts,
        () => readSchedule(tag, body),
        (schedule) => operate((step) => updateSchedule(step, schedule, principal)),
      );
    default: {
      if (method !== "POST") return wrongMethod(tag, ["POST"], method);
      const change = endpoint === "/machine/down" ? startMaintenance : stopMaintenance;
      return changed(
        facts,
        () => readMachines(tag, body),
        (ids) => operate((step) => change(step, ids, principal)),
      );
    }
  }
}

/** A schedule that was read as a message. */
export function scheduleOf(message: Json | undefined): Schedule {
  const { windows = [] } = (message ?? {}) as unknown as { windows?: Schedule["windows"] };
  // Protobuf leaves empty lists out.
  return { windows: windows.map((window) => ({ ...window, machine_ids: listOf(window.machine_ids) })) };
}

function readSchedule(tag: string, body: Buffer): Schedule {
  const json = parseJson(body.toString());
  if (!isObject(json)) throw new Error("Unexpected JSON type parsed");
  return scheduleOf(v1Messages(tag).fromJson("maintenance.Schedule", json));
}

function readMachines(tag: string, body: Buffer): readonly MachineId[] {
  const json = parseJson(body.toString());
  if (!Array.isArray(json)) throw new Error("Unexpected JSON type parsed");
  return json.map((item: Json) => v1Messages(tag).fromJson("MachineID", item));
}

/** Has a change carried out that was read, by a master that knows the registry. Source: Registrar::apply in src/master/registrar.cpp. */
function changed<T>({ ready }: MasterFacts, read: () => T, use: (value: T) => HttpReply): HttpReply {
  let value: T;
  try {
    value = read();
  } catch (error) {
    return badRequest(error instanceof Error ? error.message : String(error));
  }
  return ready ? use(value) : plain(500, "Attempted to apply the operation before recovering");
}

function wrongMethod(tag: string, allowed: readonly string[], received: string): HttpReply {
  return httpHas("refusesMethod", tag)
    ? methodNotAllowed(allowed.join(", "))
    : badRequest(`Expecting ${allowed.join(" or ")}, got '${received}'`);
}

function listOf<T>(list: readonly T[] | undefined): readonly T[] {
  return list ?? [];
}
