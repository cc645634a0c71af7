# yaml-language-server: $schema=../schema/matrix.json
# Runs one test against several versions of Mesos: mesos-matrix run FILE
# Remove the `# ` before a key to use it. docs/configuration.md in mesos-matrix lists all keys.
apiVersion: mesos-matrix/v1
kind: Matrix

# The settings that all cells share.
cluster:
  # Builds Mesos' image on this machine, instead of pulling it from Docker Hub.
  # mesos: { image: apache }
  zookeeper: { count: 1 }
  masters: { count: 1 }
  agents:
    - count: 1
      # java: true
  # The native library that MesosSchedulerDriver needs.
  # libmesos: true

# Each version gets its own cluster. Quote versions, or YAML reads 1.10 as 1.1.
axes:
  mesos: ["1.4.3", "1.11.0"]
# exclude: [{ mesos: "1.4.3" }]
# include: [{ mesos: "1.6.2" }]

# The test must reach Mesos, at the host:port in MESOS_MATRIX_MASTER, and exit with 0.
test:
  command: [npm, test]
  # build: [make, tests] # runs once, before any cluster is created
  # parallel: false # if two tests would write the same files
  # env: { MESOS_MASTER: "${MESOS_MATRIX_MASTER}" }
  # junit: "**/*.xml" # relative to MESOS_MATRIX_OUT
