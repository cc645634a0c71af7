# yaml-language-server: $schema=../schema/matrix.json
# Shows a cause: the test fails without saying why, and the comparison with the passing cell explains it.
#   bin/mesos-matrix run examples/first-update.yaml --retry 1
apiVersion: mesos-matrix/v1
kind: Matrix
name: first-update

cluster:
  mesos: { image: apache }
  agents: [{ count: 1, resources: "cpus:1;mem:512" }]
  timings: fast

axes:
  mesos: ["1.4.3", "1.11.0"]

test:
  command: [node, examples/deploy-web.js]
  timeout: 1m
