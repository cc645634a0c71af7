# Mesos and ZooKeeper name their sources, because their defaults would fall back on images that we build.
apiVersion: mesos-matrix/v1
kind: Matrix
cluster:
  zookeeper: { version: "3.5", image: { custom: { repository: zookeeper, tag: "3.5" } } }
  agents: [{ count: 2, resources: "cpus:1;mem:512;disk:1024;ports:[31000-31099]" }]
  marathon: { version: "1.7.216" }
  loadBalancer: { image: marathon-lb }
  apps: [{ id: /sleep, cmd: sleep 3600, cpus: 0.1, mem: 32 }]
  readyTimeout: 5m
axes:
  mesos:
    - { version: "1.7.1", image: mesosphere }
    # This image is built from the branch, whose configure.ac has the version after the last release.
    - { version: "1.11.1", image: { custom: { repository: mesos/mesos-centos, tag: "1.11.x" } } }
test:
  command: [node, examples/node-framework/main.js]
  timeout: 5m
