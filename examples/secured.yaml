# yaml-language-server: $schema=../schema/matrix.json
# Runs the sample framework with and without TLS, on masters and agents that require authentication.
# Run from the repository root: bin/mesos-matrix run examples/secured.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: secured

cluster:
  mesos: { image: apache }
  authentication: true
  agents: [{ resources: "cpus:1;mem:512" }]

axes:
  mesos: ["1.4.3", "1.11.0"]
  tls: [false, true]

test:
  command: [node, examples/node-framework/main.js]
  timeout: 3m
