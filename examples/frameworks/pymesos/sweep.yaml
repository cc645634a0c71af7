# yaml-language-server: $schema=../../../schema/matrix.json
# Loses each message of a service built on pymesos, one per cell. Run in this folder: mesos-matrix run sweep.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: pymesos-sweep
cluster:
  mesos: { version: "1.11.0", image: apache }
  agents: [{ resources: "cpus:1;mem:512;disk:1024" }]
axes:
  drill: [message-lost]
test:
  command: [./test.sh, service.py]
  drill: { when: every, recovery: 30s }
  timeout: 75s
