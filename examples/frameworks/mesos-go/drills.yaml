# yaml-language-server: $schema=../../../schema/matrix.json
# Runs a service built on mesos-go through every failure drill. Run in this folder: mesos-matrix run drills.yaml
# It fails connection-cut, because the library has no heartbeat timeout.
apiVersion: mesos-matrix/v1
kind: Matrix
name: mesos-go-drills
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
  build: [go, build, -o, target/service, ./service]
  command: [target/service]
  drill: { after: 2s, recovery: 60s }
  timeout: 4m
