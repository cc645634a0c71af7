# yaml-language-server: $schema=../schema/matrix.json
# Runs the sample framework through the seven failure drills that strike the cluster.
# Run from the repository root: bin/mesos-matrix run examples/drills.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: drills

cluster:
  mesos: { version: "1.11.0", image: apache }
  zookeeper: { count: 3 }
  masters:
    count: 3
    # The master drops an unresponsive agent after 20 seconds instead of 75.
    flags: { agent_ping_timeout: 4secs }
  agents: [{ count: 2, resources: "cpus:1;mem:512" }]

axes:
  drill:
    - leader-dies
    - leader-freezes
    - agent-restarts
    - agent-lost
    - agent-partitioned
    - zookeeper-quorum-lost
    - connection-cut

test:
  # To see a drill catch a mistake, add an argument such as --mistake=new-framework-id. See examples/README.md for a list.
  command: [node, examples/node-framework/main.js]
  timeout: 5m
