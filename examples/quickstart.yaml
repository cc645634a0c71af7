# yaml-language-server: $schema=../schema/matrix.json
# Runs the same test against three versions of Mesos, each on its own cluster.
# Run it from the project's folder with `npm start`, or with `bin/mesos-matrix run examples/quickstart.yaml`.
apiVersion: mesos-matrix/v1
kind: Matrix
name: quickstart

# The settings that all cells share.
cluster:
  # The `apache` image is real Mesos, built from Apache's published artefacts. It covers 14 releases (1.4.3 to 1.11.0)
  # on x86-64, and the last candidate of each, which is the same commit. For other versions, use an image from a
  # registry, or `simulator`, which imitates every release and candidate on any machine.
  mesos: { image: apache }
  zookeeper: { count: 1 }
  masters: { count: 1 } # 1, 3 or 5: the masters elect a leader by majority
  agents:
    - count: 2
      # The resources that each agent offers: mem and disk in megabytes, ports as ranges.
      resources: "cpus:1;mem:512;disk:1024;ports:[31000-31099]"
  # `fast` shortens Mesos' timeouts for elections and heartbeats. `default` leaves them unchanged.
  timings: fast

# The settings that vary between cells. `mesos` is the version. Quote it, or YAML reads 1.10 as the number 1.1.
# A second axis, such as zookeeper: ["3.5", "3.6"], would create one cell for each combination.
axes:
  mesos: ["1.4.3", "1.8.1", "1.11.0-rc1"]

# The test to run against each cluster once it is ready. It must reach Mesos and exit with 0. The command is a list of
# arguments, without a shell; it finds its cluster in environment variables such as MESOS_MATRIX_MASTER (host:port of
# the leading master) and MESOS_MATRIX_ZK (zk://.../mesos).
test:
  command: [node, examples/node-framework/main.js]
  timeout: 2m
