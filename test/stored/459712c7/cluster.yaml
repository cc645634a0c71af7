apiVersion: mesos-matrix/v1
kind: Cluster
cluster:
  name: stored-portable
  mesos: { version: "1.11.0", image: apache }
  agents: [{ count: 1, resources: "cpus:1;mem:512" }]
  containers:
    idle: { image: "mesos-matrix/debian:bookworm", command: [sleep, infinity] }
  readyTimeout: 10m
