# yaml-language-server: $schema=../../schema/matrix.json
# One failing test at a time, which the variable SCENARIO names. Run them with `npm run test:release explanations`;
# scenarios.js has the true cause of each.
apiVersion: mesos-matrix/v1
kind: Matrix
name: explanations
cluster:
  mesos: { image: apache }
  libmesos: "1.11.0"
  agents: [{ resources: "cpus:1;mem:512" }]
  timings: fast
axes:
  mesos: ["1.4.3", "1.11.0"]
test:
  command: [./test.sh]
  timeout: 4m
