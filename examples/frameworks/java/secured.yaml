# yaml-language-server: $schema=../../../schema/matrix.json
# The same tests on clusters with TLS and authentication. In this folder: mesos-matrix run secured.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: java-secured
cluster:
  mesos: { image: apache }
  tls: true
  authentication: true
  libmesos: true
  agents: [{ java: 25, resources: "cpus:2;mem:1024" }]
axes:
  mesos: ["1.4.3", "1.11.0"]
test:
  build: [mvn, --batch-mode, package]
  command: [mvn, --batch-mode, "surefire:test", "-Dsurefire.out=${MESOS_MATRIX_OUT}/junit"]
  junit: "junit/*.xml"
  timeout: 5m
