# yaml-language-server: $schema=../../../schema/matrix.json
# Tests the oldest and newest drivers against the oldest and newest masters.
# The cluster has three masters, and the test kills the leader.
apiVersion: mesos-matrix/v1
kind: Matrix
name: java-failover
cluster:
  mesos: { image: apache }
  masters: { count: 3 }
  agents: [{ java: 25, resources: "cpus:2;mem:1024" }]
axes:
  mesos: ["1.4.3", "1.11.0"]
  libmesos: ["1.4.3", "1.11.0"]
test:
  build: [mvn, --batch-mode, package]
  command: [mvn, --batch-mode, "surefire:test", "-Dsurefire.out=${MESOS_MATRIX_OUT}/junit"]
  junit: "junit/*.xml"
  timeout: 5m
