// A test command that uses its variables to fetch the master's state, and writes what it got to the file $1.
import { readFileSync, writeFileSync } from "node:fs";
import { get } from "node:https";

const [file = "", argument] = process.argv.slice(2);
const { env } = process;
const options = {
  ca: readFileSync(env.MESOS_MATRIX_CA_FILE ?? ""),
  auth: `${env.MESOS_MATRIX_PRINCIPAL}:${env.MESOS_MATRIX_SECRET}`,
};
get(`${env.MESOS_MATRIX_SCHEME}://${env.MESOS_MATRIX_MASTER}/state`, options, (response) => {
  writeFileSync(file, JSON.stringify({ env, argument, status: response.resume().statusCode }));
});
