apiVersion: mesos-matrix/v1
kind: Matrix
name: stored
cluster:
  mesos: { image: apache }
  agents: [{ count: 1, resources: "cpus:1;mem:512" }]
  readyTimeout: 10m
axes: { mesos: ["1.11.0"] }
test: { command: ["true"], framework: false }
