# yaml-language-server: $schema=../../../schema/matrix.json
# Loses each of libmesos' messages, one per cell, over TLS. Run in this folder: mesos-matrix run sweep.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: java-sweep
cluster:
  mesos: { version: "1.11.0", image: apache }
  tls: true
  authentication: true
  libmesos: true
  agents: [{ java: 25, resources: "cpus:2;mem:1024" }]
axes:
  drill: [message-lost]
test:
  build: [mvn, --batch-mode, package]
  command: [mvn, --batch-mode, "surefire:test", "-Dtest=PrimesTest#survivesADrill"]
  drill: { when: every, recovery: 1m }
  timeout: 5m
