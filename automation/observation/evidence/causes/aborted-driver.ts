import { abortedDriverCause } from "../../../report/summary";
import { oneLine } from "../../../report/text";
import { statusIn } from "../../exchange/fields";
import { deactivation, type Message, textAt } from "../../exchange/message";
import { type DriverException, driverException } from "../driver-exception";
import { type Evidence, taskFile } from "../evidence";
import { type Cause, frameworkName, frameworksOf, messagesOf, nodesWithRole } from "./cause";

/** A test that ends sooner after an abort without an exception has probably aborted the driver on its way out. */
const outlivedMilliseconds = 3000;

const restart = "start a new driver with the old id";

export const abortedDriver: Cause = {
  id: abortedDriverCause,
  title: "a libmesos scheduler whose driver has aborted",
  source: "apache/mesos src/sched/sched.cpp, src/java/jni/org_apache_mesos_MesosSchedulerDriver.cpp",
  find: (evidence) => {
    if (evidence.test === undefined) return undefined;
    const messages = messagesOf(evidence).filter(({ peer = "" }) => !peer.startsWith("marathon"));
    const aborts = messages.filter(({ type }) => type === deactivation);
    const after = (abort: Message): Message[] => messages.slice(messages.indexOf(abort));
    // A driver that another has replaced aborts as it should.
    const abort = aborts.findLast((one) => {
      const latest = messages.findLast(
        ({ type, framework }) => type === "SUBSCRIBED" && framework === one.framework,
      );
      return latest === undefined || (latest.pid === one.pid && latest.id < one.id);
    });
    // The record lacks an abort from before its start, or of a driver that had no master to tell.
    const inactive = frameworksOf(evidence).find(({ connected, active }) => connected && active === false);
    const state =
      frameworksOf(evidence).find(({ id }) => id !== undefined && id === abort?.framework) ?? inactive;
    const subject = `${state === undefined ? "the scheduler's driver" : `the driver of ${frameworkName(state)}`} aborted`;
    const all = exceptionsOf(evidence);
    const escaped = all.find(({ exception }) => exception.hasEscaped);
    if (abort === undefined && inactive === undefined)
      return escaped && aborts.length === 0 ? withException(subject, escaped) : undefined;
    if (escaped !== undefined) return withException(subject, escaped);
    const event = messages.findLast(
      ({ kind, pid, id }) => kind === "event" && pid === abort?.pid && id < (abort?.id ?? 0),
    );
    if (event?.type === "ERROR")
      return `${subject}, because Mesos sent it the error "${oneLine(textAt(event.body, "error", "message"), 200)}"\n  a driver does not recover from an error: ${restart}`;
    // Schedulers commonly give up when a task fails, and then that task is the cause.
    if (event !== undefined && /^TASK_(?:FAILED|LOST|ERROR)$/.test(statusIn(event)?.state ?? ""))
      return undefined;
    const isOnPurpose =
      abort !== undefined &&
      (Date.parse(evidence.test.ended) - Date.parse(abort.at) < outlivedMilliseconds ||
        after(abort).some(({ type }) => type === "SUBSCRIBE"));
    const logged = all.find(({ exception }) => !isOnPurpose || exception.precedesAbort);
    if (logged !== undefined) return withException(subject, logged);
    return isOnPurpose
      ? undefined
      : `${subject}, so Mesos deactivated the framework\n  look in the scheduler's log for an exception in a callback or a call of abort(), and ${restart}`;
  },
};

interface Logged {
  readonly file: string;
  readonly exception: DriverException;
}

function withException(subject: string, { file, exception }: Logged): string {
  const { text, place, callback, hasEscaped } = exception;
  const how = hasEscaped ? `, because ${callback ?? ""}() threw` : " after";
  const where = place === undefined ? `see ${file}` : `at ${oneLine(place, 150)}; see ${file}`;
  return `${subject}${how} ${oneLine(text, 250)}\n  ${where}`;
}

/** A scheduler may be a process of the test, one of the user's containers, or a task of Marathon. */
function exceptionsOf(evidence: Evidence): Logged[] {
  const { testExceptions = [], tasks } = evidence;
  const logs = [
    ...nodesWithRole(evidence, "user").map(({ plan, log }) => ({
      file: `${plan.name}.log`,
      lines: log.map(({ text }) => text),
    })),
    // An executor's driver has callbacks of the same names.
    ...tasks
      .filter(({ stderr }) => / sched\.cpp:\d+\] /.test(stderr))
      .map((task) => ({ file: taskFile(task, tasks, "stderr"), lines: task.stderr.split("\n") })),
  ];
  return [
    ...testExceptions,
    ...logs.flatMap(({ file, lines }) => {
      const exception = driverException(lines);
      return exception === undefined ? [] : { file, exception };
    }),
  ];
}
