# yaml-language-server: $schema=../../schema/matrix.json
# The test of matrix.yaml, with the containers of a Compose file. It needs Docker Compose.
# Run from the repository root: bin/mesos-matrix run examples/containers/from-compose.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: from-compose

cluster:
  mesos: { image: apache }
  agents: [{ resources: "cpus:1;mem:512" }]
  containers: compose.yaml

axes:
  mesos: ["1.4.3", "1.11.0"]

test:
  command: [node, examples/containers/test.js]
  timeout: 2m
