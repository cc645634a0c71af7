# yaml-language-server: $schema=../../../schema/matrix.json
# Tests a framework built on mesos-go's driver, which uses the same protocol as libmesos.
# Run in this folder: mesos-matrix run matrix.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: mesos-go-v0
cluster:
  mesos: { image: apache }
  agents: [{ resources: "cpus:1;mem:512" }]
  timings: fast
axes:
  mesos: ">=1.4 <=1.11.0"
test:
  command: [go, run, .]
  timeout: 5m
