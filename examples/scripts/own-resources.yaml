# yaml-language-server: $schema=../../schema/matrix.json
# Deploys your own Pulumi resources onto each version's cluster. In this folder: mesos-matrix run own-resources.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: own-resources
cluster:
  mesos: { image: apache }
  timings: fast
axes:
  mesos: ["1.4.3", "1.11.0"]
test:
  command: [node, own-resources.mjs]
  framework: false # this test starts no scheduler
