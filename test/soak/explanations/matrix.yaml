# yaml-language-server: $schema=../../../schema/matrix.json
# One failing test at a time, which the variable SCENARIO names. Run them with `npm run test:soak explanations`;
# scenarios.js has the true cause of each.
apiVersion: mesos-matrix/v1
kind: Matrix
name: explanations
cluster:
  mesos: { image: apache }
  libmesos: "1.11.0"
  agents: [{ resources: "cpus:1;mem:512" }]
  timings: fast
  # Otherwise a master on a busy machine loses its leadership, and the test fails for that reason instead.
  masters: { flags: { zk_session_timeout: 10secs, agent_ping_timeout: 10secs } }
axes:
  mesos: ["1.4.3", "1.11.0"]
test:
  command: [./test.sh]
  timeout: 4m
