config:
  mesos-matrix:cluster:
    mesos: { version: "1.11.0", image: apache }
    agents: [{ count: 1, resources: "cpus:1;mem:512" }]
    readyTimeout: 10m
