# yaml-language-server: $schema=../../../schema/matrix.json
# Tests a framework built on the npm package mesos-framework.
# In this folder, run `npm ci` and then `mesos-matrix run matrix.yaml`.
apiVersion: mesos-matrix/v1
kind: Matrix
name: mesos-framework
cluster:
  mesos: { image: apache }
  agents: [{ resources: "cpus:1;mem:512;disk:1024" }]
  timings: fast
axes:
  mesos: ">=1.4 <=1.11.0"
test:
  command: [npm, test]
  timeout: 5m
