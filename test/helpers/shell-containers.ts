import { apacheImage } from "../../core/images/sources/apache/apache";
import { quietOptions } from "./harness";

/** A container that runs a shell script, in an image with curl and Mesos 1.4.3. */
export async function shellContainer(script: string, keys: object = {}): Promise<object> {
  const { reference } = await apacheImage("1.4.3", quietOptions);
  return {
    image: reference,
    init: true,
    entrypoint: ["bash", "-c", script.replaceAll("$", () => "$$")],
    ...keys,
  };
}

export const askMaster = 'curl -fsS "http://$MESOS_MATRIX_MASTER/health"';

const subscription = { type: "SUBSCRIBE", subscribe: { framework_info: { user: "root", name: "batch" } } };

/** A script that keeps a framework subscribed to the master in `$MASTER`, and writes its events to /tmp/events. */
export const subscribe = `while :; do curl -sSN --json '${JSON.stringify(subscription)}' "http://$MASTER/api/v1/scheduler" >>/tmp/events; sleep 0.3; done`;

export const awaitSubscription = "until grep -qs SUBSCRIBED /tmp/events; do sleep 0.2; done";
