# yaml-language-server: $schema=../../../schema/matrix.json
# Runs a service built on the npm package mesos-framework through every failure drill.
# It passes only agent-restarts and agent-lost: docs/drills.md says what the library lacks.
# In this folder, run `npm ci` and then `mesos-matrix run drills.yaml`.
apiVersion: mesos-matrix/v1
kind: Matrix
name: mesos-framework-drills
cluster:
  mesos: { version: "1.11.0", image: apache }
  # The master drops an unresponsive agent after 20 seconds instead of 75.
  masters: { count: 3, flags: { agent_ping_timeout: 4secs } }
  agents: [{ count: 2, resources: "cpus:1;mem:512;disk:1024" }]
axes:
  # The slowest drill is listed first.
  drill:
    [
      connection-cut,
      leader-dies,
      leader-freezes,
      agent-restarts,
      agent-lost,
      agent-partitioned,
      zookeeper-quorum-lost,
    ]
test:
  command: [node, service.js]
  drill: { after: 2s, recovery: 60s }
  timeout: 4m
