# yaml-language-server: $schema=../../../schema/matrix.json
# The same test on clusters with TLS and authentication. In this folder: mesos-matrix run secured.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: mesos-go-secured
cluster:
  mesos: { image: apache }
  tls: true
  authentication: true
  agents: [{ resources: "cpus:1;mem:512" }]
  timings: fast
axes:
  mesos: ["1.4.3", "1.11.0"]
test:
  build: [go, build, -o, /dev/null, .]
  command: [go, run, .]
  timeout: 5m
