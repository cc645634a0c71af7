# yaml-language-server: $schema=../../../schema/matrix.json
# Tests a framework built on mesos-go's HTTP API scheduler. Run in this folder: mesos-matrix run matrix.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: mesos-go
cluster:
  mesos: { image: apache }
  agents: [{ resources: "cpus:1;mem:512" }]
  timings: fast
axes:
  mesos: ">=1.4 <=1.11.0"
test:
  build: [go, build, -o, /dev/null, .]
  command: [go, run, .]
  timeout: 5m
