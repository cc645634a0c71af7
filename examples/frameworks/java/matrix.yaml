# yaml-language-server: $schema=../../../schema/matrix.json
# A Java framework with its own executor. It needs Maven 3.10 and JDK 25. In this folder: mesos-matrix run matrix.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: java
cluster:
  mesos: { image: apache }
  libmesos: true
  agents: [{ java: 25, resources: "cpus:2;mem:1024" }]
axes:
  mesos: ">=1.4 <=1.11.0"
test:
  build: [mvn, --batch-mode, package]
  command: [mvn, --batch-mode, "surefire:test", "-Dsurefire.out=${MESOS_MATRIX_OUT}/junit"]
  junit: "junit/*.xml"
  timeout: 5m
