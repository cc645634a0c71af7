# yaml-language-server: $schema=../schema/matrix.json
# Runs one test against several versions of Mesos, each on its own cluster. Remove the `# ` before a key to use it.
#   mesos-matrix check FILE   shows errors, or the cells        mesos-matrix run FILE   runs it
apiVersion: mesos-matrix/v1
kind: Matrix
# The name of the matrix: a-z, 0-9 and hyphens. Default: the file name.
# name: my-matrix

# The settings that all cells share. Any key of a cluster file is allowed, unless an axis sets it.
cluster:
  target: local
  # The Mesos image. By default, a published image is pulled if one exists, and otherwise `apache` is built locally.
  # mesos: { image: apache }
  zookeeper: { count: 1 }
  masters: { count: 1 }
  agents:
    - count: 1
      # The resources that each agent offers. Default: the whole machine.
      # resources: "cpus:1;mem:512;disk:1024;ports:[31000-31099]"
      # Installs a Java runtime for executors and tasks that run on the JVM.
      # java: true
  # Gives the test the native library that MesosSchedulerDriver needs. A framework that only uses HTTP does not need it.
  # libmesos: true
  # Turns on HTTPS, and makes frameworks log in (see docs/security.md).
  # tls: true
  # authentication: true
  timings: default
  readyTimeout: 2m

# The settings that vary. There is one cell for each combination of axis values. An axis is a name such as mesos,
# zookeeper or timings, or a path such as agents[0].version.
axes:
  # Quote versions, or YAML reads 1.10 as the number 1.1. Ranges work too, such as ">=1.4 <1.8 latest-patch".
  mesos: ["1.4.3", "1.11.0"]

# Cells to leave out, and cells to add.
# exclude: [{ mesos: "1.4.3" }]
# include: [{ mesos: "1.6.2" }]

# The command that runs against each cluster once it is ready, as a list of arguments (there is no shell). It must
# reach Mesos and exit with 0. The variable MESOS_MATRIX_MASTER holds the host:port of the leading master.
test:
  command: [npm, test]
  timeout: 10m
  # Compiles the test once, before any cluster is created. All cells run their tests in this folder, at the same time.
  # build: [make, tests]
  # Makes the cells take turns, if two tests would write the same files. `junit` then also matches files in this folder.
  # parallel: false
  # Passes the master's address in another variable. For a URL, write "http://${MESOS_MATRIX_MASTER}".
  # env: { MESOS_MASTER: "${MESOS_MATRIX_MASTER}" }
  # The JUnit files that the test writes, relative to MESOS_MATRIX_OUT. Their test cases are listed in the reports.
  # junit: "**/*.xml"
  # Upgrades the cluster while the test runs. The test must keep running until the upgrade ends (see docs/matrix.md).
  # upgrade: { to: "1.11.0", after: 10s }
  # Runs the test in a container created from this image, instead of directly on this machine.
  # image: node:26
