// A team's project with a Compose file, which knows nothing of mesos-matrix except for one variable.
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { toolPrograms } from "./build-tools/sample-project";

export const composeProgram = (): string => path.join(toolPrograms("compose"), "docker-compose");
export const withCompose = (): { PATH: string } => ({
  PATH: `${toolPrograms("compose")}:${process.env.PATH ?? ""}`,
});

export const password = "kq7-from-the-env-file-4x";
export const apiKey = "kq7-from-a-secret-file-9z";
export const restartedOnce = "your container app exited and was restarted once";

const compose = String.raw`
x-box: &box
  image: @{BOX:-shop-box}
  build: { context: ./box, args: { CHANNEL: "@{CHANNEL:-stable}" } }
  env_file: shop.env

services:
  db:
    <<: *box
    command: [perl, /src/store.pl, ""]
    volumes: ["./src:/src:ro", "rows:/data"]
    networks: { default: { aliases: [store] } }
    stop_signal: SIGINT
  migrate:
    <<: *box
    command: sh -c 'sleep 2; echo migrated >> /data/rows'
    volumes: ["rows:/data"]
  seed:
    <<: *box
    profiles: [seeded]
    command: sh -c 'echo "seeded from $$(cat /channel)" >> /data/rows'
    volumes: ["rows:/data"]
    depends_on: { migrate: { condition: service_completed_successfully } }
  debugger:
    <<: *box
    profiles: [debug]
    command: "false"
  app:
    <<: *box
    entrypoint: []
    command: perl app.pl --greeting "@{GREETING}"
    working_dir: /src
    hostname: front
    user: nobody
    init: true
    restart: on-failure:5
    stop_grace_period: 20s
    environment:
      DB_PASSWORD: @{DB_PASSWORD:?}
      MASTER: @{MESOS_MATRIX_MASTER:-none}
      PRICE: $$5
    secrets: [api-key]
    volumes: ["./src:/src", /src/cache]
    tmpfs: /scratch:size=1m
    ports: ["127.0.0.1::8080"]
    extra_hosts: ["partner:192.0.2.7"]
    cap_drop: [NET_RAW]
    labels: { team: shop }
    depends_on:
      db: { condition: service_started }
      migrate: { condition: service_completed_successfully }

volumes: { rows: {} }
secrets: { api-key: { file: ./api-key.txt } }
`.replaceAll("@{", () => "${");

const listen =
  "use IO::Socket::INET; $| = 1; $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 9, ReuseAddr => 1);";

export const shopFiles: Readonly<Record<string, string>> = {
  "compose.yaml": compose,
  ".env": `DB_PASSWORD=${password}\nGREETING="good day"\n`,
  "shop.env": "# Shared by all services.\r\nREGION=north\r\nVERBOSE=true\r\n",
  "api-key.txt": `${apiKey}\n`,
  "box/Dockerfile":
    'ARG MESOS_MATRIX_DEBIAN\nFROM ${MESOS_MATRIX_DEBIAN}\nARG CHANNEL\nRUN echo "$CHANNEL" > /channel\nENTRYPOINT ["env"]\n',
  // Stores a row, and answers with all of them.
  "src/store.pl": String.raw`${listen}
die "the empty argument is missing" unless @ARGV == 1;
$SIG{INT} = sub { print "the store closes\n"; exit 0 };
while ($c = $server->accept) { $row = <$c>; open F, ">>/data/rows"; print F $row if $row =~ /\S/; close F; print $c qx(cat /data/rows); close $c }
`,
  // Crashes once, waits for the seed, and then stores each request's path. Like a scheduler, it contacts the master.
  "src/app.pl": String.raw`unless (-e "/tmp/crashed") { open F, ">/tmp/crashed"; exit 1 }
sleep 1 until grep /seeded/, eval { store("") };
${listen}
IO::Socket::INET->new($ENV{MASTER})->print("GET /health HTTP/1.0\r\n\r\n") if $ENV{MASTER} ne "none";
print "logging in with $ENV{DB_PASSWORD} and ", qx(cat /run/secrets/api-key);
sub store { $db = IO::Socket::INET->new("store:8080") or die "no store"; print $db "@_\n"; <$db> }
$SIG{TERM} = sub { store("goodbye"); print "the app has said goodbye\n"; exit 0 };
while ($c = $server->accept) { sysread $c, $_, 999; print $c "HTTP/1.0 200 OK\r\n\r\n", store(m{ /(\S*)}); close $c }
`,
  "test.js": String.raw`const { MESOS_MATRIX_APP_HOST: host, MESOS_MATRIX_APP_PORT: port, MESOS_MATRIX_CLUSTER: name } = process.env;
// The app has no health check, which Podman could not run without systemd.
const ask = () => fetch("http://" + host + ":" + port + "/" + name).catch(() => require("node:timers/promises").setTimeout(200).then(ask));
ask().then(async (answer) =>
  require("node:assert").equal(await answer.text(), "migrated\nseeded from stable\n" + name + "\n"));
`,
};

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
}
