# yaml-language-server: $schema=../../../schema/matrix.json
# Tests a framework built on the Python library pymesos. Run in this folder: mesos-matrix run matrix.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: pymesos
cluster:
  mesos: { image: apache }
  agents: [{ resources: "cpus:1;mem:512" }]
  timings: fast
axes:
  mesos: ">=1.4 <=1.11.0"
test:
  command: [./test.sh]
  timeout: 5m
