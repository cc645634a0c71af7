# yaml-language-server: $schema=../../schema/matrix.json
# Causes three faults at every step of the scheduler's exchange with Mesos.
# Run from the repository root: bin/mesos-matrix run examples/containers/sweep.yaml --reuse
apiVersion: mesos-matrix/v1
kind: Matrix
name: sweep

cluster:
  mesos: { version: "1.11.0", image: apache }
  timings: fast
  agents: [{ resources: "cpus:1;mem:512" }]
  containers:
    db:
      build: ./db
      ports: ["5432"]
      healthcheck:
        test: pg_isready --host localhost
    scheduler:
      build: ./scheduler
      ports: ["8080"]
      environment:
        PGHOST: ${MESOS_MATRIX_DB_HOST}
        PGPORT: ${MESOS_MATRIX_DB_PORT}
        PGUSER: postgres
        # To see the sweep catch a mistake, write one such as launch-before-save here. See examples/README.md for a list.
        MISTAKE: ""
      depends_on: [db]
      healthcheck:
        test: [CMD, bash, /app/healthy.sh]

axes:
  drill: [scheduler-dies, message-lost]
  masters.count: [1]
include:
  - { drill: leader-dies, masters.count: 3 }

test:
  command: [node, examples/containers/sweep.js]
  drill: { when: every, recovery: 45s }
  timeout: 4m
