# yaml-language-server: $schema=../../../schema/matrix.json
# Tests every release available from `image: apache` on a cluster of the usual size. Run it with
# `npm run test:soak releases`.
apiVersion: mesos-matrix/v1
kind: Matrix
name: releases

cluster:
  mesos: { image: apache }
  zookeeper: { count: 3 }
  # A busy machine needs more time for an agent's restart than `timings: fast` and Mesos' defaults allow.
  masters: { count: 3, flags: { max_agent_ping_timeouts: 60 } }
  agents:
    - count: 2
      resources: "cpus:4;mem:1024;disk:1024;ports:[31000-31099]"
      containerizers: "docker,mesos"
      flags: { executor_reregistration_timeout: 5secs }
  timings: fast

axes:
  mesos:
    - "1.4.3"
    - "1.5.2"
    - "1.5.3"
    - "1.6.1"
    - "1.6.2"
    - "1.7.0"
    - "1.7.1"
    - "1.7.2"
    - "1.7.3"
    - "1.8.0"
    - "1.8.1"
    - "1.9.0"
    - "1.10.0"
    - "1.11.0"

test:
  command: [node, dist/test/soak/releases/main.js]
  timeout: 5m
