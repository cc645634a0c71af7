# yaml-language-server: $schema=../../../schema/matrix.json
# Runs the sample framework with TLS and authentication on every release. `npm run test:soak secured` runs it.
apiVersion: mesos-matrix/v1
kind: Matrix
name: secured

cluster:
  mesos: { image: apache }
  tls: true
  authentication: true
  agents: [{ resources: "cpus:1;mem:512" }]

axes:
  mesos: ">=1.4 <=1.11.0"

test:
  command: [node, main.js]
  timeout: 2m
